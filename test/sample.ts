// The sample that a large sweep runs. Its offset comes from the commit's hash, so a commit passes or fails in the same way
// everywhere, and later commits try the rest. `TEST_SAMPLE=3` sets the offset, and `TEST_SAMPLE=all` runs the whole sweep.

import { spawnSync } from "node:child_process";

/** Returns 0 without git, or outside a repository. */
function offsetOfCommit(): number {
  const options = { cwd: import.meta.dirname, encoding: "utf8" } as const;
  const { status, stdout } = spawnSync("git", ["rev-parse", "HEAD"], options);
  return status === 0 ? Number.parseInt(stdout.slice(0, 4), 16) : 0;
}

const given = process.env["TEST_SAMPLE"] || `${offsetOfCommit()}`;
if (!/^(all|\d{1,9})$/.test(given))
  throw new RangeError(
    `TEST_SAMPLE must be "all" or an integer from 0 to 999999999, but got "${given}"`,
  );

/** Whether the sweeps run in full. */
export const IS_FULL: boolean = given === "all";
if (!IS_FULL)
  console.log(`This is the sample TEST_SAMPLE=${given}. TEST_SAMPLE=all runs everything.`);

/** Returns one in every `stride` items, or all in a full run. The turns from 0 to `stride - 1` together have each item once. */
export function sampled<T>(items: readonly T[], stride: number, turn = 0): T[] {
  return items.filter((_, at) => IS_FULL || (at + turn + Number(given)) % stride === 0);
}
