/** Pinning single-threaded programs to one core. */

import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { expect, it } from "vitest";
import { onOneCore, onOneCoreOnceWarm } from "../../src/measure/processes/cores.ts";

const coresOf = `/^Cpus_allowed_list:\\s*(.*)$/m.exec(readFileSync("/proc/self/status", "utf8"))[1]`;

it.runIf(process.platform === "linux")(
  "a Node process is pinned to one core after it has warmed up",
  () => {
    const module = join(import.meta.dirname, "../../src/measure/processes/cores.ts");
    const script = `
    import { readFileSync } from "node:fs";
    import { stayOnOneCore } from ${JSON.stringify(module)};
    const cores = () => ${coresOf};
    const before = cores();
    stayOnOneCore();
    console.log(before + " " + cores());
  `;
    const node = [process.execPath, "--import", "tsx", "--input-type=module", "--eval", script];
    const run = ({ command: [program = "", ...args], env }: ReturnType<typeof onOneCore>) =>
      execFileSync(program, args, { env: { ...process.env, ...env }, encoding: "utf8" }).trim();
    const start = { command: node, env: {} };
    const [all, core] = run(onOneCoreOnceWarm(start)).split(" ");
    expect(core).toMatch(/^\d+$/);
    expect(run(onOneCore(start))).toBe(`${core} ${core}`);
    expect(run(start)).toBe(`${all} ${all}`);
  },
);
