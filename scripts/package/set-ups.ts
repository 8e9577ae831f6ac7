// Runs worker threads in each kind of project of test/set-ups. A project sees only the tools that it lists.

import { cp, mkdtemp } from "node:fs/promises";
import { join, resolve } from "node:path";
import { SUCCESS, writeProject } from "../../test/set-ups/project.ts";
import { COMMON_SET_UPS, SET_UPS, type SetUp, TOOLS } from "../../test/set-ups/table.ts";
import { type Attempt, attempt, INSTALL, type Place, type Target } from "./attempts.ts";

/** Tries the set-ups with the packages in the folder `tools`. */
async function* attemptAll(
  setUps: readonly (readonly [string, SetUp])[],
  { folder }: Place,
  tools: string,
): AsyncIterable<Attempt> {
  const root = await mkdtemp(join(folder, "../../set-ups-"));
  const kit = "node_modules/goroutine-kit";
  await cp(join(folder, "..", kit), join(root, kit), { recursive: true });
  const run = async (name: string, setUp: SetUp): Promise<Attempt> => {
    const { app, entry } = writeProject(setUp, await mkdtemp(join(root, "project-")), tools);
    const expand = (word: string): string => word.replace("MAIN", entry).replace("TOOLS", tools);
    const steps = [setUp.build ?? [], setUp.run].flat();
    const commands = steps.map((step) => ["node", ...step.split(" ").map(expand)]);
    const { passed, output } = await attempt(name, app, ...commands);
    // A watcher ends only by a signal.
    const hasEnded = passed || setUp.with?.includes("watch") === true;
    return { name, passed: hasEnded && output.includes(SUCCESS), output };
  };
  for (const [name, { limit, ...setUp }] of setUps) {
    const first = await run(name, setUp);
    if (first.passed || !limit?.says.test(first.output)) yield first;
    else yield await run(`${name}, with its error's remedy`, { ...setUp, ...limit.remedy });
  }
}

export const commonSetUps: Target = {
  name: "common set-ups",
  run: (place) => attemptAll(Object.entries(COMMON_SET_UPS), place, resolve("node_modules")),
};

export const allSetUps: Target = {
  name: "all set-ups",
  isSlow: true,
  async *run(place) {
    // In the target's own folder, since other targets use another TypeScript.
    const install = [...INSTALL, "--ignore-scripts", ...TOOLS];
    const installed = await attempt("the tools", place.folder, install);
    if (!installed.passed) yield { ...installed, passed: null };
    else yield* attemptAll(Object.entries(SET_UPS), place, join(place.folder, "node_modules"));
  },
};
