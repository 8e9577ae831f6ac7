/** The commands of a load. */

import { expect, it } from "vitest";
import { commandOf, sequenceOf } from "../../../src/tools/benchmark/raft/applied-commands.ts";

it.each([16, 128, 1_000, 10_000])("commands of %d bytes from slabs do not overlap", (bytes) => {
  const commands = Array.from({ length: 1_200 }, (_, i) => commandOf(7, i + 1, bytes));
  for (const [i, command] of commands.entries()) {
    expect(sequenceOf(command)).toBe(i + 1);
    expect(Buffer.compare(command, commandOf(7, i + 1, bytes, "plain"))).toBe(0);
  }
});

it("only a plain command has a buffer of its own", () => {
  expect(commandOf(0, 1, 128, "plain").buffer.byteLength).toBe(128);
  expect(commandOf(0, 1, 128).buffer.byteLength).toBe(8_192);
});
