import { afterEach, expect, test, vi } from "vitest";
import { bench } from "../../bench/bench.ts";
import { terminalOf } from "../../src/tools/cli/terminal.ts";

afterEach(() => vi.unstubAllEnvs());

test.each([
  { kept: "true", args: ["3 5"], hint: "npm run bench '--' --nodes '3,5'" },
  { kept: undefined, args: ["--nodes", "3", "5"], hint: "PowerShell: --nodes '3,5'" },
])("bench shows PowerShell's quoting for $args", async ({ kept, args, hint }) => {
  vi.stubEnv("npm_lifecycle_event", "bench");
  vi.stubEnv("npm_config_nodes", kept);
  const err = vi.fn<(text: string) => void>();
  expect(await bench(args, { ...terminalOf(process), err })).toBe(2);
  expect(err.mock.calls.join("")).toContain(hint);
});
