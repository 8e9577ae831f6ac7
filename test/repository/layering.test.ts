// src follows the rules of layers.ts, and a violation of each rule is reported.

import { describe, expect, it } from "vitest";
import { folderWith } from "../temporary-folder.ts";
import { layeringErrors } from "./layers.ts";
import { root, sourceFiles } from "./sources.ts";

/** All ways to import a module in TypeScript. */
const waysToImport: readonly [way: string, source: (path: string) => string][] = [
  ["import", (path) => `import { x } from "${path}"; x();`],
  ["import for effect", (path) => `import "${path}";`],
  ["import type", (path) => `import type { X } from "${path}"; export type Y = X;`],
  ["re-export", (path) => `export { x } from "${path}";`],
  ["re-export of all", (path) => `export * from "${path}";`],
  ["import()", (path) => `await import("${path}");`],
  ["import() in a type", (path) => `export type Y = import("${path}").X;`],
  ["new URL of a worker", (path) => `new Worker(new URL("${path}", import.meta.url));`],
];

describe("the rules of layering", () => {
  it("hold for src", () => {
    expect(sourceFiles(root, ["src"]).length).toBeGreaterThan(0);
    expect(layeringErrors(root)).toEqual([]);
  });

  it("allow listed dependencies, direct and indirect", () => {
    const base = folderWith({
      "src/runtime/park.ts": "export const park = 1;",
      "src/csp/chan.ts": `import "../runtime/park.ts";`,
      "src/time/sleep.ts": `import "../csp/chan.ts"; import "../runtime/park.ts";`,
      "src/context/context.ts": `import "../time/sleep.ts"; import "./cause.ts";`,
      "src/context/cause.ts": "export const cause = 1;",
      "src/cli/main.ts": `import "../context/context.ts"; import "commander";`,
    });
    expect(layeringErrors(base)).toEqual([]);
  });

  it.each(waysToImport)("forbid other dependencies by %s", (_way, source) => {
    const base = folderWith({
      "src/csp/chan.ts": "export const x = () => {}; export type X = 1;",
      "src/runtime/park.ts": source("../csp/chan.ts"),
    });
    expect(layeringErrors(base)).toEqual([
      "src/runtime/park.ts: runtime may not import csp (../csp/chan.ts)",
    ]);
  });

  it.each([
    ["csp", "threading"],
    ["sync", "threading"],
    ["threading", "csp"],
    ["threading", "sync"],
    ["parallel", "threading"],
    ["raft/csp", "raft/threads"],
    ["raft/threads", "raft/csp"],
    ["raft/threads", "context"],
  ])("forbid %s to import %s, which belongs to the other wing", (from, to) => {
    const up = from.includes("/") ? "../.." : "..";
    const base = folderWith({
      [`src/${from}/one.ts`]: `import "${up}/${to}/two.ts";`,
      [`src/${to}/two.ts`]: "export {};",
    });
    expect(layeringErrors(base).filter((error) => !error.endsWith("the idiom"))).toEqual([
      `src/${from}/one.ts: ${from} may not import ${to} (${up}/${to}/two.ts)`,
      `src/${from}/one.ts: imports the other wing (src/${to}/two.ts)`,
    ]);
  });

  it.each([
    ["csp", `import { park } from "../../runtime/scheduler.ts";`, "park of"],
    ["csp", `import { Channel } from "../../csp/chan.ts";`, "Channel of"],
    ["csp", "await Promise.race([]);", "Promise.race"],
    ["threads", `import { cancelWith, signalOf } from "../../runtime/cancel.ts";`, "cancelWith of"],
    ["threads", `await import("../../threading/timeout.ts");`, "* of"],
    ["threads", "await new Promise(() => {});", "new Promise"],
    ["node", `import { isIdle, ready } from "../../runtime/scheduler.ts";`, "ready of"],
  ])("forbid raft/%s the shortcut %s", (folder, source, what) => {
    const path = `src/raft/${folder}/reply.ts`;
    expect(layeringErrors(folderWith({ [path]: source }))).toEqual([
      expect.stringContaining(`${path}: ${what}`),
    ]);
  });

  it("forbid indirect imports between the wings", () => {
    const base = folderWith({
      "src/threading/thread.ts": `import "../workers/pool.ts";`,
      "src/workers/pool.ts": `import "../csp/chan.ts";`,
      "src/csp/chan.ts": "export {};",
    });
    expect(layeringErrors(base)).toContain(
      "src/threading/thread.ts: imports the other wing (src/csp/chan.ts)",
    );
  });

  it("forbid import cycles within a folder, even of types", () => {
    const base = folderWith({
      "src/csp/chan.ts": `import type { S } from "./select.ts"; export type C = S;`,
      "src/csp/select.ts": `import type { W } from "./wait.ts"; export type S = W;`,
      "src/csp/wait.ts": `import type { C } from "./chan.ts"; export type W = C;`,
      "src/csp/go.ts": `import "./chan.ts";`,
    });
    expect(layeringErrors(base)).toEqual([
      "import cycle: src/csp/chan.ts <-> src/csp/select.ts <-> src/csp/wait.ts",
    ]);
  });

  it("forbid folders and files without a rule", () => {
    const base = folderWith({ "src/misc/thing.ts": "export {};", "src/thing.ts": "export {};" });
    expect(layeringErrors(base)).toEqual([
      `src/misc/thing.ts: test/repository/layers.ts has no rule for "misc"`,
      `src/thing.ts: test/repository/layers.ts has no rule for "thing.ts"`,
    ]);
  });

  it("forbid imports from outside src, and of the command line", () => {
    const base = folderWith({
      "src/csp/chan.ts": `import "../../test/fake.ts"; import "../cli/main.ts";`,
      "src/cli/main.ts": "export {};",
    });
    expect(layeringErrors(base)).toEqual([
      "src/csp/chan.ts: ../../test/fake.ts is outside src",
      "src/csp/chan.ts: csp may not import cli (../cli/main.ts)",
    ]);
  });

  it("forbid other packages except in the place listed for each", () => {
    const base = folderWith({
      "src/csp/chan.ts": `import "@msgpack/msgpack";`,
      "src/interop/streams.ts": `import "ts-chan";`,
      "src/interop/ts-chan.ts": `import "ts-chan";`,
      "src/raft/transport/frames.ts": `import "@msgpack/msgpack"; import "left-pad";`,
    });
    expect(layeringErrors(base)).toEqual([
      `src/csp/chan.ts: may not import the package "@msgpack/msgpack"`,
      `src/interop/streams.ts: may not import the package "ts-chan"`,
      `src/raft/transport/frames.ts: may not import the package "left-pad"`,
    ]);
  });

  it("allow node: modules in one file per folder only", () => {
    const base = folderWith({
      "src/runtime/node.ts": `import "node:process";`,
      "src/runtime/clock.ts": `await import("node:timers");`,
      "src/runtime/local.ts": `process.getBuiltinModule?.("node:async_hooks");`,
      "src/csp/main.ts": `import "node:process";`,
    });
    expect(layeringErrors(base)).toEqual([
      "runtime: several files import node: modules: src/runtime/clock.ts, src/runtime/local.ts, src/runtime/node.ts",
    ]);
  });
});
