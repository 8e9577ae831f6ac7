// Without each platform internal, the package does what src/runtime/platform/README.md says.

import { describe, it } from "vitest";
import { runProgram } from "../../run-program.ts";
import { probes } from "./probes.ts";

const program = new URL("./program.ts", import.meta.url);

describe.each(Object.entries(probes))("%s", (name, probe) => {
  it.concurrent.for(["present", "hidden"] as const)("%s", async (state, { expect }) => {
    const { stdout, stderr } = await runProgram(program, name, state);
    expect(`${stdout}${stderr}`.trim()).toMatch(probe[state]);
  });
});
