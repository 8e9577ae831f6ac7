// Importing the package never fails, even without timers, `process`, SharedArrayBuffer or import.meta.url: each entry
// point is bundled as a classic script and evaluated in an empty realm.

import { join } from "node:path";
import { createContext, runInContext } from "node:vm";
import { build } from "esbuild";
import { expect, it } from "vitest";
import manifest from "../../package.json" with { type: "json" };
import { root } from "./sources.ts";

/** Entry points that need Node's files and sockets, or an optional package, and those without code. */
const excluded = [
  "./raft/storage",
  "./raft/transport",
  "./raft/kv",
  "./nats",
  "./ts-chan",
  "./package.json",
];
const entries = Object.entries(manifest.exports).filter(([name]) => !excluded.includes(name));

it.each(entries)("%s can be imported without any platform APIs", async (_name, target) => {
  const source = (target as { default: string }).default.replace("./dist/modules/", "src/");
  const { outputFiles } = await build({
    entryPoints: [join(root, source.replace(/js$/, "ts"))],
    bundle: true,
    format: "iife",
    target: "es2022",
    globalName: "imported",
    logLevel: "error",
    logOverride: { "empty-import-meta": "silent" },
    write: false,
  });
  const realm = createContext({});
  runInContext("delete globalThis.SharedArrayBuffer; delete globalThis.WebAssembly", realm);
  runInContext(outputFiles[0]?.text ?? "", realm);
  expect(runInContext("Object.keys(imported).length", realm)).toBeGreaterThan(0);
});

it("the pipeline imports none of the code for worker threads", async () => {
  const { metafile } = await build({
    entryPoints: [join(root, "src/csp/pipeline/index.ts")],
    bundle: true,
    format: "esm",
    metafile: true,
    write: false,
  });
  const files = Object.keys(metafile.inputs);
  expect(files.some((file) => file.endsWith("map-parallel.ts"))).toBe(true);
  expect(files.filter((file) => /src\/(workers|csp\/parallel)\//.test(file))).toEqual([]);
});
