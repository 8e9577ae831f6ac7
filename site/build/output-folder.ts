/**
 * A folder that generated files share with the user's own. A manifest lists the checksum of everything written there.
 *
 * Invariants:
 * - A file is replaced or removed only if the manifest has its checksum. An edited file is therefore the user's.
 * - The manifest is append-only and written ahead of each file, so interrupted and concurrent runs leave it valid.
 */

import { createHash } from "node:crypto";
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { UsageError } from "../../src/tools/cli/command-line.ts";
import { readText } from "../../src/tools/root.ts";

const STATE = ".goroutine-kit";

/** File contents by relative path, with forward slashes. */
export type Files = ReadonlyMap<string, string | Buffer>;

type Owner = "nobody" | "us" | "user";

export class OutputFolder {
  readonly path: string;
  readonly #manifest: string;

  constructor(path: string) {
    this.path = path;
    this.#manifest = join(path, STATE, "manifest");
  }

  /** @throws {UsageError} if the user has a file at any of these paths. */
  check(paths: readonly string[]): void {
    const owners = this.#ownersOf(paths);
    const taken = paths.filter((path) => owners.get(path) === "user");
    if (taken.length === 0) return;
    const more = taken.length > 5 ? ` and ${taken.length - 5} more` : "";
    throw new UsageError(
      `refusing to overwrite ${taken.slice(0, 5).join(", ")}${more} in ${this.path}: not written by goroutine-kit, ` +
        `or edited since; move ${taken.length === 1 ? "it" : "them"} or choose another folder with --out`,
    );
  }

  /** Writes `files`, and removes our other files among `stale`. Skips the user's files with a warning. */
  write(files: Files, stale: readonly string[], warn: (message: string) => void): void {
    const owners = this.#ownersOf([...files.keys(), ...stale]);
    const listed = new Set(this.#entries());
    mkdirSync(join(this.path, STATE), { recursive: true });
    for (const [path, owner] of owners) {
      const [file, content] = [join(this.path, path), files.get(path)];
      if (owner === "user") {
        if (content !== undefined) warn(`${file} has changed, so it was not replaced`);
        continue;
      }
      if (content === undefined) {
        if (owner !== "nobody") rmSync(file, { force: true });
        continue;
      }
      const entry = entryOf(path, content);
      if (!listed.has(entry)) appendFileSync(this.#manifest, `${entry}\n`);
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, content);
    }
  }

  #entries(): readonly string[] {
    return existsSync(this.#manifest) ? readText(this.#manifest).split("\n") : [];
  }

  #ownersOf(paths: readonly string[]): ReadonlyMap<string, Owner> {
    const entries = new Set(this.#entries());
    const ownerOf = (path: string): Owner => {
      try {
        const content = readFileSync(join(this.path, path));
        return entries.has(entryOf(path, content)) ? "us" : "user";
      } catch (error) {
        return (error as NodeJS.ErrnoException).code === "ENOENT" ? "nobody" : "user";
      }
    };
    return new Map(paths.map((path) => [path, ownerOf(path)]));
  }
}

/** Ignores line endings, which git may convert in a report that is checked in. */
function entryOf(path: string, content: string | Buffer): string {
  const bytes = Buffer.from(content).toString("latin1").replaceAll("\r\n", "\n");
  return `${createHash("sha256").update(bytes, "latin1").digest("hex")} ${path}`;
}
