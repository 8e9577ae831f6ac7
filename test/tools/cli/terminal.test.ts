// The signals of a command.

import { EventEmitter } from "node:events";
import { expect, it, vi } from "vitest";
import { terminalOf } from "../../../src/tools/cli/terminal.ts";

it("a Ctrl-C that npm repeats lets a command finish, and a later one ends it", () => {
  using now = vi.spyOn(performance, "now").mockReturnValue(0);
  const process = Object.assign(new EventEmitter(), {
    stdout: new EventEmitter(),
    stderr: new EventEmitter(),
    env: {},
    exit: vi.fn<(status: number) => void>(),
  });
  const { interrupted } = terminalOf(process as unknown as NodeJS.Process);
  process.emit("SIGINT");
  now.mockReturnValue(20);
  process.emit("SIGINT");
  expect([interrupted.aborted, process.exit.mock.calls]).toEqual([true, []]);
  now.mockReturnValue(2_000);
  process.emit("SIGINT");
  expect(process.exit.mock.calls).toEqual([[130]]);
});
