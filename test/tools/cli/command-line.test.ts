// The rules that all commands share: exit statuses, and flags before the environment.

import { expect, it } from "vitest";
import {
  runCommand,
  UsageError,
  wholeNumber,
  withoutSeparator,
} from "../../../src/tools/cli/command-line.ts";
import { backup } from "../../../src/tools/cli/raft/backup.ts";
import { serve } from "../../../src/tools/cli/raft/serve.ts";
import { runCaptured } from "../../run-captured.ts";

const command = {
  name: "tool",
  help: "usage: tool\n",
  options: { file: "string", url: "string", loud: "boolean" },
  alternatives: ["file", "url"],
  isFailure: (error: Error) => error instanceof RangeError,
} as const;

it.each([
  [[], { file: "set", loud: "on" }, { file: "set", loud: true }],
  [["--file", "flag"], { file: "set" }, { file: "flag", loud: false }],
  [["--url", "flag"], { file: "set" }, { url: "flag", loud: false }],
  [["--loud"], { loud: "perhaps" }, { loud: true }],
])("the flags %j and the variables %j give %j", async (args, variables, expected) => {
  const variable = (name: string) => new Map(Object.entries(variables)).get(name);
  const { out } = await runCaptured((output) =>
    runCommand({ ...command, variable }, args, output, (values) => {
      output.out(JSON.stringify(values));
      return 0;
    }),
  );
  expect(JSON.parse(out)).toEqual(expected);
});

it("a mistake ends with 2 and the usage, a failure with 1, and a bug is thrown", async () => {
  const run = (error: Error, ...args: string[]) =>
    runCaptured((output) => runCommand(command, args, output, () => Promise.reject(error)));
  const bug = new TypeError("bug");
  expect(await run(new UsageError("no"))).toEqual({
    status: 2,
    out: "",
    err: "tool: no\n\nusage: tool\n",
  });
  expect(await run(new RangeError("no"))).toEqual({ status: 1, out: "", err: "tool: no\n" });
  expect(await run(bug, "--help")).toEqual({ status: 0, out: "usage: tool\n", err: "" });
  for (const arg of ["--other", "--file", "word"]) expect((await run(bug, arg)).status).toBe(2);
  await expect(run(bug)).rejects.toBe(bug);
});

it("a leading -- is dropped", () => {
  expect(withoutSeparator(["--", "raft", "--quick"])).toEqual(["raft", "--quick"]);
  expect(withoutSeparator(["--"])).toEqual([]);
  for (const args of [[], ["--quick", "--", "a.ts"]]) expect(withoutSeparator(args)).toEqual(args);
});

it("whole numbers are checked against their range", () => {
  expect(wholeNumber("--n", "0", 0, 5)).toBe(0);
  for (const text of ["", " ", "6", "-1", "1.5", "x"])
    expect(() => wholeNumber("--n", text, 0, 5)).toThrow(
      `--n must be an integer from 0 to 5, but got "${text}"`,
    );
});

it("the environment of a node does not stand in the way of flags", async () => {
  const args = ["--from", "no URL", "--output", "/no/such/folder/file"];
  const saved = await runCaptured((output) => backup(args, output, { RAFT_DATA: "data" }));
  expect(saved).toMatchObject({ status: 1, err: expect.stringContaining("ENOENT") });
  const help = await runCaptured((output) =>
    serve(["--help"], output, AbortSignal.abort(), { RAFT_JOIN: "perhaps" }),
  );
  expect(help.status).toBe(0);
});
