/**
 * The TypeScript programs of examples/10-raft as modules. Like every example, they call `main`, which ends the
 * process. Here they are compiled as they are, and linked to a `main` that does nothing.
 */

import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { compileFunction } from "node:vm";
import type { Cluster as Example } from "../../../examples/10-raft/raft.ts";
import * as kit from "../../../src/index.ts";
import { ROOT } from "../../../src/tools/root.ts";

const FILES = { csp: "raft.ts", threads: "raft.threads.ts" };

export type Style = keyof typeof FILES;
/** The class `Cluster`, which has the same members in both programs. */
export type ClusterClass = typeof Example;

/** Reads a program. A compiled copy of this file must be told the `root` of the clone. */
export function sourceOf(style: Style, root: string = ROOT): string {
  return readFileSync(join(root, "examples", "10-raft", FILES[style]), "utf8");
}

export function compileCluster(source: string, threading: object | undefined): ClusterClass {
  // esbuild is loaded only here, since a measured process needs none.
  const { transformSync } = createRequire(import.meta.url)("esbuild") as typeof import("esbuild");
  const { code } = transformSync(source, { loader: "ts", format: "cjs", target: "es2022" });
  const module = { exports: {} as { Cluster: ClusterClass } };
  const link = (name: string) => ({ ...(name === "goroutine-kit" ? kit : threading), main() {} });
  compileFunction(code, ["module", "require"])(module, link);
  return module.exports.Cluster;
}
