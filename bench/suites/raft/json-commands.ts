/** Commands as an application writes them: JSON, which its client encodes with TextEncoder and its state machine parses. */

import { AppliedCommands } from "../../../src/tools/benchmark/raft/applied-commands.ts";

const VALUE = "x".repeat(90);
/** The approximate size of a command, which grows with the digits of its numbers. */
export const JSON_COMMAND_BYTES = 140;

const [encoder, decoder] = [new TextEncoder(), new TextDecoder()];

export function jsonCommandOf(client: number, sequence: number): Uint8Array {
  return encoder.encode(JSON.stringify({ op: "set", client, sequence, value: VALUE }));
}

export class JsonAppliedCommands extends AppliedCommands {
  override apply(command: Uint8Array): number {
    const { client, sequence } = JSON.parse(decoder.decode(command));
    return this.enter(client, sequence);
  }
}
