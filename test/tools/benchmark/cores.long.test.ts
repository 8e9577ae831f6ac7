/** Pinning programs to the cores of their lanes. */

import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { onTwoCores } from "../../../bench/harness/languages.ts";
import { type Command, LANES, onOneCore } from "../../../src/tools/benchmark/processes/cores.ts";

function node(script: string, ...flags: string[]): Command {
  return {
    command: [process.execPath, ...flags, "--input-type=module", "--eval", script],
    env: {},
  };
}

function run({ command: [program = "", ...args], env }: Command): string {
  return execFileSync(program, args, { env: { ...process.env, ...env }, encoding: "utf8" }).trim();
}

describe.runIf(process.platform === "linux")("a measured process", () => {
  const printCores = node(`import { readFileSync } from "node:fs";
    console.log(/^Cpus_allowed_list:\\s*(.*)$/m.exec(readFileSync("/proc/self/status", "utf8"))[1]);`);

  it("has one core, and each lane another", () => {
    const cores = Array.from({ length: LANES }, (_, lane) => run(onOneCore(printCores, lane)));
    for (const core of cores) expect(core).toMatch(/^\d+$/);
    expect(new Set(cores).size).toBe(LANES);
    expect(run(onTwoCores(printCores)).split(/[,-]/).sort()).toEqual(cores.slice(0, 2).sort());
  });

  it("is started as it is where nothing can pin it", () => {
    const module = JSON.stringify(
      join(import.meta.dirname, "../../../src/tools/benchmark/processes/cores.ts"),
    );
    const script = `import { canPin, onOneCore } from ${module};
      console.log(canPin(), onOneCore({ command: ["a"], env: {} }, 0).command.join());`;
    expect(
      run({
        ...node(script, "--import", "tsx"),
        env: { PATH: "", NO_COLOR: "1", FORCE_COLOR: "0" },
      }),
    ).toBe("false a");
  });
});
