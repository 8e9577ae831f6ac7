/**
 * The results in a report folder: every run in `runs/<time>.json`, and the latest one also in `results.json`.
 *
 * Invariants:
 * - A file in `runs` is never overwritten.
 * - `results.json` is replaced only if it holds a run, and only after that run is in `runs`.
 */

import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ResultSet } from "../benchmark/results.ts";
import { toJson, withCurrentNames } from "../benchmark/saved-names.ts";
import { UsageError } from "./command-line.ts";
import { openFolder } from "./run-options.ts";

const LATEST = "results.json";

/**
 * Creates the folder before anything is measured, and returns its absolute path.
 *
 * @throws {UsageError} if it is not writable, or if its `results.json` is not ours.
 */
export function openHistory(path: string): string {
  const folder = openFolder(path);
  if (latestIn(folder) === "foreign")
    throw new UsageError(
      `--out: ${join(path, LATEST)} was not written by goroutine-kit; move it or choose another folder`,
    );
  openFolder(join(path, "runs"));
  return folder;
}

/** Saves a run, and returns the path of its file in `runs`. */
export function saveRun(folder: string, results: ResultSet): string {
  const text = toJson(results);
  const file = archive(folder, { text, startedAt: new Date(results.startedAt) });
  const previous = latestIn(folder);
  if (previous === "foreign") return file;
  if (previous !== "none") archive(folder, previous);
  writeFileSync(join(folder, LATEST), text);
  return file;
}

interface StoredRun {
  readonly text: string;
  readonly startedAt: Date;
}

/** Recognises the results of every release, whatever their format. */
function latestIn(folder: string): StoredRun | "none" | "foreign" {
  const file = join(folder, LATEST);
  if (!existsSync(file)) return "none";
  try {
    const text = readFileSync(file, "utf8");
    // A shell creates an empty file for `--json > results.json`.
    if (text === "") return "none";
    const { suites, runLength, startedAt } = withCurrentNames<ResultSet>(JSON.parse(text));
    const isRun = Array.isArray(suites) && runLength !== undefined && Date.parse(startedAt) > 0;
    return isRun ? { text, startedAt: new Date(startedAt) } : "foreign";
  } catch {
    return "foreign";
  }
}

function archive(folder: string, { text, startedAt }: StoredRun): string {
  mkdirSync(join(folder, "runs"), { recursive: true });
  // Windows does not allow colons in file names.
  const time = `${startedAt.toISOString().slice(0, 19).replaceAll(":", "-")}Z`;
  for (let copy = 1; ; copy++) {
    const file = join(folder, "runs", `${time}${copy === 1 ? "" : `_${copy}`}.json`);
    try {
      writeFileSync(file, text, { flag: "wx" });
      return file;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
      if (statSync(file).isFile() && readFileSync(file, "utf8") === text) return file;
    }
  }
}
