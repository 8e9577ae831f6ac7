// Programs keep working: names.txt has the exports and members of every release, and all of them still exist.

import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import {
  gainedMembers,
  mergeNames,
  missingNames,
  parseNames,
  readSurface,
} from "../../scripts/api/surface.ts";
import { root } from "../repository/sources.ts";

const promised = parseNames(readFileSync(new URL("names.txt", import.meta.url), "utf8"));
const { exports, required, ambiguous, optionsRejectingUndefined } = readSurface(root);

describe("the public API", () => {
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

  it("reports a new required member of an interface, but not a new interface or a member of a class", () => {
    const recorded = parseNames(readFileSync(new URL("required.txt", import.meta.url), "utf8"));
    expect(gainedMembers(recorded, required)).toEqual([]);
    const key = "goroutine-kit/parallel ParallelFunction";
    recorded.set(key, ["until"]).delete("goroutine-kit Context");
    expect(gainedMembers(recorded, required)).toEqual([`${key}: warmUp`]);
    expect(required.get("goroutine-kit/streams ReadableOptions")).toEqual([]);
    expect(required.has("goroutine-kit/sync Mutex")).toBe(false);
  });

  // Otherwise, a program that re-exports two entry points with `export *` would stop compiling. Rename it with `as`.
  it("exports no type for the compiler under a name that means something else in another entry point", () => {
    expect(ambiguous).toEqual([]);
  });

  it("accepts undefined for every option, so that a caller can pass on one that may be missing", () => {
    expect(optionsRejectingUndefined).toEqual([]);
  });
});
