// One build of the site for each run of vitest. The first test file that needs it builds it, and the others wait.

import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { inspect } from "node:util";
import { inject, vi } from "vitest";
import { ROOT } from "../../src/tools/root.ts";

/** The files of the site's pages, or the reason why the build failed. */
type Outcome = { readonly pages: readonly string[] } | { readonly failure: string };

/** Returns the folder of the site, which tests must not change, and the files of its pages. */
export async function sharedSite(): Promise<{ folder: string; pages: readonly string[] }> {
  const builds = inject("sharedBuilds");
  const [folder, record] = [join(builds, "site"), join(builds, "site.json")];
  await mkdir(builds, { recursive: true });
  if (await claim(folder)) await writeFile(record, JSON.stringify(await build(folder)));
  const outcome = await vi.waitFor(
    async (): Promise<Outcome> => JSON.parse(await readFile(record, "utf8")),
    { timeout: 300_000, interval: 200 },
  );
  if ("failure" in outcome) throw new Error(`The site could not be built: ${outcome.failure}`);
  return { folder, pages: outcome.pages };
}

/** Creates the folder, and returns false if another process did so first. */
async function claim(folder: string): Promise<boolean> {
  try {
    await mkdir(folder);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EEXIST") return false;
    throw error;
  }
}

async function build(folder: string): Promise<Outcome> {
  try {
    // Loading the builder takes seconds, which the waiting files can save.
    const { buildSite } = await import("../../site/build/build.ts");
    return { pages: (await buildSite(ROOT, folder)).map(({ file }) => file) };
  } catch (error) {
    return { failure: inspect(error) };
  }
}
