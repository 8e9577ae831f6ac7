// Reported races in old versions of npm packages, which are installed into a temporary folder.

import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { spawnSync } from "cross-spawn";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type ExploreError, explore, simulate } from "../../src/testing/index.ts";

interface Race {
  readonly report: string;
  readonly broken: string;
  readonly fixed: string;
  readonly symptom: string;
  readonly test: (exports: unknown) => Promise<void>;
}

const folder = mkdtempSync(join(tmpdir(), "reproductions-"));
cpSync(join(import.meta.dirname, "reproductions"), folder, { recursive: true });
const load = createRequire(join(folder, "package.json"));
const races: Race[] = load("./races.mjs").races;

beforeAll(() => {
  const args = ["install", "--ignore-scripts", "--no-audit", "--no-fund", "--prefer-offline"];
  const { status, stderr } = spawnSync("npm", args, { cwd: folder, encoding: "utf8" });
  if (status !== 0) throw new Error(`npm install failed:\n${stderr}`);
});
afterAll(() => rmSync(folder, { recursive: true }));

describe.each(races)("$report", ({ broken, fixed, symptom, test }) => {
  it(`fails within 100 seeds on ${broken}, and replays`, async () => {
    const program = test.bind(null, load(broken));
    const exploration = explore(100, program);
    await expect(exploration).rejects.toThrow(symptom);
    const { seed, switches } = (await exploration.catch((error) => error)) as ExploreError;
    expect(seed).toBeLessThan(100);
    await expect(simulate(seed, program)).rejects.toThrow(symptom);
    await expect(simulate(seed, program, { switches })).rejects.toThrow(symptom);
  });

  it(`passes 1,000 seeds on ${fixed}`, async () => {
    expect((await explore(1000, test.bind(null, load(fixed)))).seeds).toBe(1000);
  });
});
