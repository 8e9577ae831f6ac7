// Options that npm has taken, because the -- before them was forgotten.

import { expect, it, onTestFinished, vi } from "vitest";
import { runCommand } from "../../../src/tools/cli/command-line.ts";
import { runCaptured } from "../../run-captured.ts";

const options = { nodes: "string", lang: "string", "dry-run": "boolean", json: "boolean" } as const;

function run(settings: readonly string[], args: readonly string[], needsSeparator: boolean) {
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv("npm_lifecycle_event", "tool");
  for (const name of settings) vi.stubEnv(`npm_config_${name}`, "true");
  const command = { name: "tool", help: "", options, positionals: true, needsSeparator };
  return runCaptured((output) => runCommand(command, args, output, () => 0));
}

it.each([
  [["nodes", "dry_run"], "--nodes, --dry-run"],
  [["long", "all", "global"], "--lang"],
])("recognises a forgotten -- by npm's settings %j", async (settings, flags) => {
  const err = `tool: npm took ${flags} for itself; put -- before the options\n`;
  expect(await run(settings, ["go"], false)).toMatchObject({ status: 0, err });
  expect(await run(settings, ["go"], true)).toMatchObject({ status: 2, err });
});

it("accepts an option that a script has passed on, and npm's own settings", async () => {
  expect(await run(["nodes", "json"], ["--nodes=5"], true)).toMatchObject({ status: 0, err: "" });
});
