// Imports in bench go one way: from the commands to the suites, the reporting, the harness and the site.
// @module-tag slow

import { dirname, join } from "node:path/posix";
import { expect, it } from "vitest";
import { folderWith } from "../temporary-folder.ts";
import { imports, root, sourceFiles } from "./sources.ts";

/** From the lowest layer up. Everything else is above them. */
const LAYERS = [
  /^(src|examples)\//,
  /^bench\/figures\//,
  /^site\//,
  /^bench\/(harness\/|build\.ts)/,
  /^bench\/(report\/|headlines)/,
  // The operations suite is above the others, since it reuses their programs.
  /^bench\/suites\/(?!operations\/)[\w-]+\//,
];

function layerOf(path: string): number {
  const index = LAYERS.findIndex((layer) => layer.test(path));
  return index === -1 ? LAYERS.length : index;
}

function wrongImports(base: string): string[] {
  const suiteOf = (path: string) => LAYERS.at(-1)?.exec(path)?.[0];
  return sourceFiles(base, ["bench", "site"]).flatMap((file) =>
    imports(file)
      .filter((specifier) => specifier.startsWith("."))
      .map((specifier) => join(dirname(file.path), specifier))
      // The NATS suite starts its server as the tests do.
      .filter((target) => target !== "test/extras/nats/server.ts")
      .filter((target) => !file.path.startsWith("site/") || target.startsWith("bench/"))
      .filter((target) => {
        const rise = layerOf(target) - layerOf(file.path);
        if (suiteOf(file.path) && target.startsWith("site/")) return true;
        return rise > 0 || (rise === 0 && suiteOf(target) !== suiteOf(file.path));
      })
      .map((target) => `${file.path} imports ${target}`),
  );
}

it("bench imports only downwards, and no suite imports another or the site", () => {
  expect(wrongImports(root)).toEqual([]);
  const base = folderWith({
    "bench/harness/a.ts": `import "../suites/one/b.ts";`,
    "bench/suites/one/b.ts": `import "../two/c.ts"; import "../../harness/a.ts"; import "./d.ts";`,
    "bench/suites/two/c.ts": `import "../../../site/paper.ts";`,
    "site/paper.ts": `import "../bench/headlines.ts";`,
  });
  expect(wrongImports(base)).toEqual([
    "bench/harness/a.ts imports bench/suites/one/b.ts",
    "bench/suites/one/b.ts imports bench/suites/two/c.ts",
    "bench/suites/two/c.ts imports site/paper.ts",
    "site/paper.ts imports bench/headlines.ts",
  ]);
});
