// Imports in bench go one way: from the commands to the report, the suites and the harness. The published pages
// and the site build on the report, and nothing else in bench uses them.
// @module-tag slow

import { dirname, join } from "node:path/posix";
import { expect, it } from "vitest";
import { folderWith } from "../temporary-folder.ts";
import { imports, root, type SourceFile, sourceFiles } from "./sources.ts";

/** The operations suite is above the others, since it reuses their programs. */
const SUITE = /^bench\/suites\/(?!operations\/)[\w-]+\//;

/** From the lowest layer up. Everything else in bench is above them. */
const LAYERS = [
  /^(src\/|examples\/|scripts\/build\/stamp\.ts)/,
  // The tables and charts that some suites have of their own, and what they share with the report.
  /^bench\/report\/figures\//,
  /^bench\/(harness\/|build\.ts)/,
  SUITE,
  /^bench\/report\//,
];

function layerOf(path: string): number {
  const index = LAYERS.findIndex((layer) => layer.test(path));
  return index === -1 ? LAYERS.length : index;
}

function isWrong(file: string, target: string): boolean {
  if (file.startsWith("site/")) return /^bench\/(?!report\/|publish\/)/.test(target);
  if (file.startsWith("bench/publish/"))
    return !/^(src|bench\/(report|publish|suites))\//.test(target);
  if (target.startsWith("bench/publish/")) return true;
  // The NATS suite starts its server as the tests do.
  if (target === "test/extras/nats/server.ts") return false;
  if (target.startsWith("site/")) return true;
  const suiteOf = (path: string) => SUITE.exec(path)?.[0];
  const rise = layerOf(target) - layerOf(file);
  return rise > 0 || (rise === 0 && suiteOf(target) !== suiteOf(file));
}

function wrongImports(base: string): string[] {
  return sourceFiles(base, ["bench", "site"]).flatMap((file) =>
    imports(file)
      .filter((specifier) => specifier.startsWith("."))
      .map((specifier) => join(dirname(file.path), specifier))
      .filter((target) => isWrong(file.path, target))
      .map((target) => `${file.path} imports ${target}`),
  );
}

it("bench imports only downwards and never the site, and no suite imports another", () => {
  expect(wrongImports(root)).toEqual([]);
  const base = folderWith({
    "bench/bench.ts": `import "../site/paper.ts"; import "./publish/tables.ts";`,
    "bench/publish/a.ts": `import "../report/b.ts"; import "../harness/a.ts";`,
    "bench/harness/a.ts": `import "../suites/one/b.ts";`,
    "bench/suites/one/b.ts": `import "../two/c.ts"; import "../../harness/a.ts"; import "./d.ts";`,
    "site/paper.ts": `import "../bench/harness/a.ts"; import "../bench/publish/tables.ts";`,
  });
  expect(wrongImports(base).toSorted()).toEqual([
    "bench/bench.ts imports bench/publish/tables.ts",
    "bench/bench.ts imports site/paper.ts",
    "bench/harness/a.ts imports bench/suites/one/b.ts",
    "bench/publish/a.ts imports bench/harness/a.ts",
    "bench/suites/one/b.ts imports bench/suites/two/c.ts",
    "site/paper.ts imports bench/harness/a.ts",
  ]);
});

it("the site does not import the scripts, not even through the benchmark", () => {
  const files = new Map(sourceFiles(root, ["bench", "site"]).map((file) => [file.path, file]));
  const reached = new Set([...files.keys()].filter((path) => path.startsWith("site/")));
  for (const path of reached)
    for (const specifier of files.has(path) ? imports(files.get(path) as SourceFile) : [])
      if (specifier.startsWith(".")) reached.add(join(dirname(path), specifier));
  expect(reached).toContain("bench/suites/raft/rows.ts");
  expect([...reached].filter((path) => path.startsWith("scripts/"))).toEqual([]);
});
