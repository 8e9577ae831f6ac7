/** The files of `--csv`, `--markdown` and `--latex`, which are checked before the run and written after it. */

import { accessSync, constants, mkdirSync, statSync, writeFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { toCsv } from "../../benchmark/report/csv.ts";
import { toLatex, toMarkdown } from "../../benchmark/report/exports.ts";
import type { Findings } from "../../benchmark/report/findings.ts";
import { type Output, UsageError, type Values } from "../command-line.ts";

export const EXPORT_OPTIONS = {
  csv: "string",
  markdown: "string",
  latex: "string",
  json: "boolean",
} as const;

/** The file name that stands for standard output. */
export const STDOUT = "-";

const FORMATS = { csv: toCsv, markdown: toMarkdown, latex: toLatex } as const;

export interface ExportFile {
  readonly format: keyof typeof FORMATS;
  readonly path: string;
}

/**
 * Returns the requested files, and creates their folders.
 *
 * @throws {UsageError} if one is not writable, or two options name the same file.
 */
export function openExports(values: Partial<Values<typeof EXPORT_OPTIONS>>): readonly ExportFile[] {
  const taken = new Map(values.json ? [[STDOUT, "json"]] : []);
  return (["csv", "markdown", "latex"] as const).flatMap((format) => {
    const path = values[format];
    if (path === undefined) return [];
    const place = path === STDOUT ? STDOUT : resolve(path);
    if (taken.has(place))
      throw new UsageError(
        `--${taken.get(place)} and --${format} both write to ${path === STDOUT ? "standard output" : path}`,
      );
    taken.set(place, format);
    if (path !== STDOUT) checkWritable({ format, path });
    return { format, path };
  });
}

function checkWritable({ format, path }: ExportFile): void {
  try {
    const found = statSync(resolve(path), { throwIfNoEntry: false });
    if (found?.isDirectory() || /[/\\]$/.test(path)) throw new Error("it is a folder");
    mkdirSync(dirname(path), { recursive: true });
    accessSync(found === undefined ? dirname(path) : path, constants.W_OK);
  } catch (error) {
    throw new UsageError(
      `--${format}: cannot write to ${JSON.stringify(path)}: ${(error as Error).message}`,
    );
  }
}

/** Writes an export. Reports a failure and returns false, so that the other exports are still written. */
export function writeExport(
  { format, path }: ExportFile,
  report: readonly Findings[],
  { out, err }: Output,
): boolean {
  const text = FORMATS[format](report);
  try {
    if (path === STDOUT) out(text);
    else writeFileSync(path, text);
    return true;
  } catch (error) {
    err(`--${format}: cannot write to ${JSON.stringify(path)}: ${(error as Error).message}\n`);
    return false;
  }
}
