/**
 * The packed package that the site offers for download.
 *
 * Invariant: it is packed from a copy of the repository. Packing rebuilds a stale `dist`, which a benchmark, a test or
 * another build of the site may be using.
 */

import { once } from "node:events";
import { cpSync, globSync, readFileSync, symlinkSync } from "node:fs";
import { mkdtempDisposable } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { spawn } from "cross-spawn";
import manifest from "../../package.json" with { type: "json" };
import { TARBALL } from "../guides/installing.ts";

/** The files that the build reads or that npm packs. */
const NEEDED = ["src", "scripts", "*.json", "README.md", "LICENSE", ...manifest.files];

/** @throws {Error} if the package at `root` does not build, or is not of the version that the pages name. */
export async function packedPackage(root: string): Promise<Buffer> {
  await using scratch = await mkdtempDisposable(join(tmpdir(), "goroutine-kit-pack-"));
  const copy = scratch.path;
  const patterns = NEEDED.filter((pattern) => !pattern.startsWith("!"));
  for (const path of globSync(patterns, { cwd: root }))
    cpSync(join(root, path), join(copy, path), { recursive: true });
  symlinkSync(join(root, "node_modules"), join(copy, "node_modules"), "junction");
  // Under the setting ignore-scripts, `npm pack` would skip the build and pack no code.
  await npm(copy, "run", "prepack");
  await npm(copy, "pack", "--ignore-scripts", "--pack-destination", copy);
  // npm names the file after the package.json in it.
  const [packed = "nothing"] = globSync("*.tgz", { cwd: copy });
  if (packed !== TARBALL) throw new Error(`the site offers ${TARBALL}, but npm packed ${packed}`);
  return readFileSync(join(copy, packed));
}

async function npm(cwd: string, ...args: readonly string[]): Promise<void> {
  const child = spawn("npm", [...args, "--no-update-notifier"], { cwd });
  const [[status], ...output] = await Promise.all([
    once(child, "close"),
    text(child.stdout),
    text(child.stderr),
  ]);
  if (status !== 0) throw new Error(`npm ${args.join(" ")} failed:\n${output.join("")}`);
}
