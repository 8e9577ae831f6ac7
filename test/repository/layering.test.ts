// src follows the rules of layers.ts, and a violation of each rule is reported.
// @module-tag slow

import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { folderWith } from "../temporary-folder.ts";
import { layeringErrors, orders } from "./layers.ts";
import { root, sourceFiles } from "./sources.ts";

/** For each rule: sources that break it, and a part of the error. */
const violations: [rule: string, sources: Record<string, string>, error: string][] = [
  [
    "a dependency that is not listed",
    { "src/runtime/park.ts": `await import("../csp/chan.ts");`, "src/csp/chan.ts": "" },
    "runtime may not import csp",
  ],
  [
    "an import of the other style, even an indirect one",
    {
      "src/threading/thread.ts": `import "../workers/pool.ts";`,
      "src/workers/pool.ts": `export * from "../csp/chan.ts";`,
      "src/csp/chan.ts": "",
    },
    "src/threading/thread.ts: imports the other style",
  ],
  [
    "a Raft's import of what its idiom does not export",
    { "src/raft/csp/reply.ts": `import { park } from "../../runtime/scheduler/scheduler.ts";` },
    "park of",
  ],
  [
    "a Raft's wait outside its idiom",
    { "src/raft/threads/reply.ts": "await new Promise(() => {});" },
    "new Promise",
  ],
  [
    "a callback that the Rafts' shared code schedules",
    { "src/raft/node/batcher.ts": `import { startTimer } from "../../runtime/time/clock.ts";` },
    "startTimer of",
  ],
  [
    "a callback that the Rafts' shared code gives to the platform",
    { "src/raft/node/batcher.ts": "setImmediate(flush);" },
    "setImmediate",
  ],
  [
    "a shared wait that is not awaited",
    { "src/raft/csp/owner.ts": "void yieldToCallers(true).then(flush);" },
    "yieldToCallers(",
  ],
  [
    "a second shared wait",
    { "src/raft/node/yield.ts": "export function later(flush: () => void): void {}" },
    "later",
  ],
  [
    "an import cycle, even of types",
    {
      "src/csp/chan.ts": `import type { S } from "./select.ts"; export type C = S;`,
      "src/csp/select.ts": `export type S = import("./chan.ts").C;`,
    },
    "import cycle",
  ],
  [
    "an import that points upwards in src/workers, even of a type",
    {
      "src/workers/memory/heap.ts": `import type { Agent } from "../agent.ts";`,
      "src/workers/agent.ts": "",
    },
    "imports src/workers/agent.ts, which is higher",
  ],
  [
    "an import that points upwards in src/runtime",
    {
      "src/runtime/time/clock.ts": `import "../scheduler/waiter.ts";`,
      "src/runtime/scheduler/waiter.ts": "",
    },
    "imports src/runtime/scheduler/waiter.ts, which is higher",
  ],
  ["a file of src/runtime without a place", { "src/runtime/thing.ts": "" }, "has no place"],
  ["a folder of src/workers without a place", { "src/workers/misc/thing.ts": "" }, "has no place"],
  ["a folder without a rule", { "src/misc/thing.ts": "" }, `no rule for "misc"`],
  [
    "a file outside src",
    { "src/csp/chan.ts": `new Worker(new URL("../../test/fake.ts", import.meta.url));` },
    "is outside src",
  ],
  [
    "a package outside its place",
    { "src/csp/chan.ts": `import "ts-chan";` },
    `the package "ts-chan"`,
  ],
  [
    "node: modules in two files of a folder",
    {
      "src/runtime/node.ts": `import "node:process";`,
      "src/runtime/local.ts": `process.getBuiltinModule?.("node:async_hooks");`,
    },
    "several files import node: modules",
  ],
];

describe("the rules of layering", () => {
  it("hold for src", () => {
    expect(sourceFiles(root, ["src"]).length).toBeGreaterThan(0);
    expect(layeringErrors(root)).toEqual([]);
  });

  it.each(Object.entries(orders))("have the order in the README of src/%s", (module, order) => {
    const readme = readFileSync(`${root}/src/${module}/README.md`, "utf8");
    const rows = Array.from(readme.matchAll(/^\| \[`([\w.-]+)`\]/gm), ([, name]) => name);
    expect(rows).toEqual(order);
  });

  it.each(violations)("forbid %s", (_, sources, error) => {
    expect(layeringErrors(folderWith(sources))).toContainEqual(expect.stringContaining(error));
  });
});
