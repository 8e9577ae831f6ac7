/** Builds the package of a commit or of the work tree by its own build script, and puts the measured program beside it. */

import { execFileSync, execSync } from "node:child_process";
import { cpSync, mkdirSync, readdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { buildSync } from "esbuild";

const root = join(import.meta.dirname, "../..");

/** Builds `commit`, or the work tree if it is null, into the new folder `into`, with child.mjs and child.cjs. */
export function buildTree(commit: string | null, into: string): string {
  mkdirSync(into);
  if (commit === null) {
    for (const name of readdirSync(root).filter((each) =>
      /^(src|scripts|examples|.*\.json)$/.test(each),
    )) {
      cpSync(join(root, name), join(into, name), { recursive: true });
    }
  } else {
    const input = execFileSync("git", ["archive", commit], { cwd: root, maxBuffer: 1 << 30 });
    execFileSync("tar", ["-xf", "-"], { cwd: into, input });
  }
  symlinkSync(join(root, "node_modules"), join(into, "node_modules"), "junction");
  execSync("npm run --silent build", { cwd: into, stdio: "inherit" });
  for (const [format, file] of [
    ["esm", "child.mjs"],
    ["cjs", "child.cjs"],
  ] as const) {
    buildSync({
      entryPoints: [join(import.meta.dirname, "child.ts")],
      outfile: join(into, file),
      format,
      bundle: true,
      platform: "node",
      target: "es2022",
      external: ["goroutine-kit", "p-map"],
    });
  }
  return into;
}
