// names.long.test.ts checks the API against names.txt. This test keeps anyone from passing it by deleting a name there.

import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { missingNames, parseNames } from "../../scripts/api/surface.ts";
import { releases } from "../../scripts/releases/corrections.ts";
import { ROOT } from "../../src/tools/root.ts";

const current = parseNames(readFileSync(new URL("names.txt", import.meta.url), "utf8"));
const releasesWithNames = releases.slice(releases.indexOf("98e291a"));

it.for(releasesWithNames)("names.txt lists every name of release %s", (release, { skip }) => {
  const options = { cwd: ROOT, encoding: "utf8" } as const;
  if (spawnSync("git", ["cat-file", "-e", release], options).status !== 0)
    skip(`this clone lacks the commit ${release}`);
  const released = parseNames(
    execFileSync("git", ["show", `${release}:test/api/names.txt`], options),
  );
  expect(released.get("goroutine-kit/raft/kv KvClient")).toContain("compareAndSwap");
  // That release's list includes a factory that takes an internal argument, so no program could call it.
  const internal = release === "98e291a" ? ["goroutine-kit/parallel SharedChan: .make"] : [];
  expect(missingNames(released, current)).toEqual(internal);
});
