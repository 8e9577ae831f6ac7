/**
 * Named registers, with the operations set and compare-and-swap: a state machine simple enough that the histories of
 * its clients can be checked for linearizability.
 */

import type { StateMachine } from "../node/node.ts";

export interface SetCommand {
  readonly kind: "set";
  readonly key: string;
  readonly value: string;
}

export interface SwapCommand {
  readonly kind: "swap";
  readonly key: string;
  /** The register is set only if it has this value. Null stands for a register that was never set. */
  readonly expected: string | null;
  readonly value: string;
}

/** A command that changes a register. */
export type RegisterCommand = SetCommand | SwapCommand;

/** True if the register was set. */
export type RegisterAnswer = boolean;

export class Registers implements StateMachine<RegisterAnswer> {
  #values: Map<string, string> = new Map();

  get(key: string): string | null {
    return this.#values.get(key) ?? null;
  }

  apply(command: Uint8Array): RegisterAnswer {
    const decoded = decodeCommand(command);
    const { key, value } = decoded;
    if (decoded.kind === "swap" && this.get(key) !== decoded.expected) return false;
    this.#values.set(key, value);
    return true;
  }

  capture(): () => Uint8Array {
    const values = [...this.#values];
    return () => new TextEncoder().encode(JSON.stringify(values));
  }

  restore(state: Uint8Array): void {
    this.#values = new Map(JSON.parse(new TextDecoder().decode(state)) as [string, string][]);
  }

  /** Formats all registers, sorted by name. */
  toString(): string {
    return [...this.#values]
      .map(([key, value]) => `${key}=${value}`)
      .sort()
      .join(" ");
  }
}

/** Encodes a command for `propose`. */
export function encodeCommand(command: RegisterCommand): Uint8Array {
  return new TextEncoder().encode(JSON.stringify(command));
}

function decodeCommand(bytes: Uint8Array): RegisterCommand {
  return JSON.parse(new TextDecoder().decode(bytes)) as RegisterCommand;
}
