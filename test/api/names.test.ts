// Programs keep working: names.txt has the exports and members of every release, and all of them still exist.
// A folder named after a commit has the API report of that release, which is never written again.

import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { mergeNames, missingNames, parseNames, readSurface } from "../../scripts/api/surface.ts";
import { root } from "../repository/sources.ts";

const promised = parseNames(readFileSync(new URL("names.txt", import.meta.url), "utf8"));
const { exports, optionsRejectingUndefined } = readSurface(root);

/** Returns the exports in the reports of a release, with the members of their classes and interfaces. */
function namesInReports(release: string): Map<string, readonly string[]> {
  const folder = new URL(`${release}/`, import.meta.url);
  const declaration = /^export (?:abstract )?\w+ (\w+)(?:.*\{\n((?: .*\n)*)\}$)?/gm;
  const member = /^ {4}(static )?(?:readonly |get |abstract )?(?!constructor)(\w+)[?(<:]/gm;
  const names = new Map<string, readonly string[]>();
  for (const file of readdirSync(folder)) {
    const name = file.replace(".api.md", "").replace(/^(raft|threading)-/, "$1/");
    const entry = name === "goroutine-kit" ? name : `goroutine-kit/${name}`;
    const report = readFileSync(new URL(file, folder), "utf8");
    for (const [text, exported, body = ""] of report.matchAll(declaration)) {
      const members = /^export (abstract )?(class|interface)/.test(text)
        ? [...body.matchAll(member)]
        : [];
      names.set(
        `${entry} ${exported}`,
        members.map(([, isStatic, each]) => `${isStatic ? "." : ""}${each}`),
      );
    }
  }
  return names;
}

describe("the public API", () => {
  it.each(["98e291a", "f80b6e87", "701523bb"])("has every name in the report of %s", (release) => {
    const released = namesInReports(release);
    expect(released.get("goroutine-kit/raft/kv KvClient")).toContain("compareAndSwap");
    expect(missingNames(released, exports)).toEqual([]);
  });

  it("has every name that it ever had", () => {
    expect(missingNames(promised, exports)).toEqual([]);
  });

  it("reports a removed export or member, also after the names are recorded again", () => {
    const mutex = "goroutine-kit/sync Mutex";
    const fewer = new Map(exports).set(
      mutex,
      exports.get(mutex)?.filter((name) => name !== "tryLock") ?? [],
    );
    fewer.delete("goroutine-kit go");
    const recorded = parseNames(mergeNames(promised, fewer));
    expect(missingNames(recorded, fewer)).toEqual(["goroutine-kit go", `${mutex}: tryLock`]);
  });

  it("accepts undefined for every option, so that a caller can pass on one that may be missing", () => {
    expect(optionsRejectingUndefined).toEqual([]);
  });
});
