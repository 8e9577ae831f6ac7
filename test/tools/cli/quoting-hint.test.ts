// The arguments and variables here are those that a script receives from PowerShell 7 through a .ps1 launcher of npm.

import { expect, it, onTestFinished, vi } from "vitest";
import { runCommand, wholeNumber } from "../../../src/tools/cli/command-line.ts";
import { runCaptured } from "../../run-captured.ts";

const options = { nodes: "string", delay: "string", "dry-run": "boolean" } as const;

async function errorOf(args: string[], kept: string[] = [], more = {}) {
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv("npm_lifecycle_event", "bench");
  for (const name of kept) vi.stubEnv(`npm_config_${name}`, "true");
  const { status, err } = await runCaptured((output) =>
    runCommand({ name: "bench", help: "", options, ...more }, args, output, ({ nodes = "" }) =>
      wholeNumber("--nodes", nodes),
    ),
  );
  expect(status).toBe(2);
  return err;
}

it.each([
  [["3 5 9"], ["nodes"], "npm run bench '--' --nodes '3,5,9'\n"],
  [["7"], ["nodes", "dry_run"], "npm run bench '--' --nodes '7' --dry-run\n"],
  [["3 5", "0 2ms"], ["nodes", "delay"], "npm run bench '--' --nodes 'VALUE' --delay 'VALUE'\n"],
  [["7", "my.ts"], ["nodes"], "npm run bench '--' --nodes 'VALUE' ...\n"],
  [["--nodes", "3 5 9"], [], "PowerShell: --nodes '3,5,9'\n"],
  [["--delay", "0", "0.5ms", "--dry-run"], [], "PowerShell: --delay '0,0.5ms'\n"],
])("shows the quoted form of %j, of which npm kept %j", async (args, kept, expected) => {
  expect(await errorOf(args, kept)).toContain(expected);
});

it.each([
  [["--nodes", "x"]],
  [["--nodes", "3", "my-raft.ts"]],
  [["--nodes", "x", "--delay", "2 ms"]],
  [["stray"]],
])("does not blame PowerShell for %j", async (args) => {
  expect(await errorOf(args)).not.toContain("PowerShell");
});

it("does not repeat the arguments of a command that takes secrets", async () => {
  expect(await errorOf(["hunter2"], ["nodes"], { redact: String })).not.toContain("hunter2");
});

it.each([
  [{ nodes: "5" }, [], "--nodes 5", 2],
  [{ long: "true", all: "true", global: "true" }, ["go"], "--lang go", 2],
  [{ long: "true", all: "true", message: "" }, [], "--small", 2],
  [{ all: "true" }, [], "--all", 0],
])(
  "recognises a forgotten -- by npm's settings %j",
  async (settings, args, flags, strictStatus) => {
    onTestFinished(() => void vi.unstubAllEnvs());
    vi.stubEnv("npm_lifecycle_event", "tool");
    for (const [name, value] of Object.entries(settings)) vi.stubEnv(`npm_config_${name}`, value);
    const all = { ...options, lang: "string", small: "boolean", all: "boolean" } as const;
    for (const needsSeparator of [false, true]) {
      const command = { name: "tool", help: "", options: all, positionals: true, needsSeparator };
      const { status, err } = await runCaptured((output) =>
        runCommand(command, args, output, () => 0),
      );
      expect(err.match(/npm run tool -- .*/g)).toEqual([`npm run tool -- ${flags}`]);
      expect(status).toBe(needsSeparator ? strictStatus : 0);
    }
  },
);

it("keeps the real error, and accepts an option that a script has passed on", async () => {
  expect(await errorOf(["--nodes", "many"], ["nodes"])).not.toContain("npm took");
  expect(await errorOf(["--nodes", "many"], ["delay"])).toMatch(/npm took --delay.*many/s);
});
