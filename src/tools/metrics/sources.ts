/**
 * Selects the files to measure and groups those that correspond.
 *
 * Invariants:
 * - Files are listed in the order of their paths, so the output is reproducible.
 * - Built and installed code is never listed: dist, coverage, node_modules and hidden folders.
 */

import { type Dirent, existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { MetricsError } from "./errors.ts";
import { EXTENSIONS, isMeasurable, languageOf } from "./languages.ts";

/** The files of one row of a comparison. */
interface SourceRow {
  readonly label: string;
  readonly paths: readonly string[];
}

/**
 * Corresponding sources.
 *
 * - `example`: a row for each language and style of one example
 * - `twins`: a row for each of two folders that implement the same concept in two styles
 * - `folder`: a row for each file of a folder
 */
export interface SourceGroup {
  readonly kind: "example" | "twins" | "folder";
  readonly title: string;
  readonly rows: readonly SourceRow[];
  /** Set for an example that a library solves in one of its languages, which makes that program shorter. */
  readonly librariesDiffer?: true;
}

/** The languages and styles of an example by file extension. The last one that matches a file counts. */
const STYLES: readonly { readonly ending: string; readonly label: string }[] = [
  { ending: ".ts", label: "TypeScript, goroutines" },
  { ending: ".threads.ts", label: "TypeScript, threads" },
  { ending: ".go", label: "Go" },
  { ending: ".py", label: "Python" },
];

/** The labels of a complete example, in the order of its rows. */
export const STYLE_LABELS: readonly string[] = STYLES.map(({ label }) => label);

const UNMEASURED = new Set(["node_modules", "dist", "coverage"]);

/**
 * The groups under `paths`: an `example` for each folder with a `.threads.ts` file, and a `folder` for each other
 * folder with sources, for the helpers of an example and for each single file.
 *
 * @throws {MetricsError} if a path is missing or in an unsupported language, or if no path has a source.
 */
export function groupsUnder(paths: readonly string[]): SourceGroup[] {
  const groups = paths.flatMap((path) => {
    if (!existsSync(path)) throw new MetricsError(`${path}: no such file or folder`);
    if (statSync(path).isDirectory()) return groupsInFolder(path);
    languageOf(path); // throws if the language is not supported
    return [folderGroup(dirname(path), [path])];
  });
  if (groups.length > 0) return groups;
  throw new MetricsError(`no ${EXTENSIONS.join(", ")} files in ${paths.join(", ")}`);
}

/**
 * Compares two folders with corresponding files: a group for each file name that both have, and a last group with all
 * files of both. Empty if one of the folders does not exist.
 */
export function pairedGroups(left: string, right: string): SourceGroup[] {
  if (!existsSync(left) || !existsSync(right)) return [];
  const [leftPaths, rightPaths] = [sourcesDirectlyIn(left), sourcesDirectlyIn(right)];
  const shared = leftPaths
    .map((path) => basename(path))
    .filter((name) => rightPaths.some((path) => basename(path) === name));
  const title = `${left} and ${right}`;
  const beside = (leftRow: string[], rightRow: string[], name: string): SourceGroup => ({
    kind: "twins",
    title: `${title}: ${name}`,
    rows: [
      { label: basename(left), paths: leftRow },
      { label: basename(right), paths: rightRow },
    ],
  });
  return [
    ...shared.map((name) => beside([join(left, name)], [join(right, name)], name)),
    beside(leftPaths, rightPaths, "all files"),
  ];
}

function groupsInFolder(folder: string): SourceGroup[] {
  const own = sourcesDirectlyIn(folder);
  const below = entriesOf(folder)
    .filter((entry) => entry.isDirectory() && isMeasuredFolder(entry.name))
    .flatMap((entry) => groupsInFolder(join(folder, entry.name)));
  if (own.length === 0) return below;
  const isExample = own.some((path) => path.endsWith(".threads.ts"));
  if (!isExample) return [folderGroup(folder, own), ...below];
  const helpers = helpersAmong(own);
  const programs = own.filter((path) => !helpers.includes(path));
  const rest = helpers.length === 0 ? [] : [folderGroup(folder, helpers)];
  return [exampleGroup(folder, programs), ...rest, ...below];
}

/** Beside a pair `name.ts` and `name.threads.ts`, any other plain `.ts` file belongs to neither style. */
function helpersAmong(paths: readonly string[]): readonly string[] {
  const plain = paths.filter((path) => path.endsWith(".ts") && !path.endsWith(".threads.ts"));
  const hasTwin = (path: string): boolean => paths.includes(path.replace(/\.ts$/, ".threads.ts"));
  return plain.some(hasTwin) ? plain.filter((path) => !hasTwin(path)) : [];
}

function exampleGroup(folder: string, paths: readonly string[]): SourceGroup {
  const rows = STYLE_LABELS.map((label) => ({
    label,
    paths: paths.filter((path) => styleOf(path) === label),
  }));
  return {
    kind: "example",
    title: folder,
    rows: rows.filter((row) => row.paths.length > 0),
    ...(paths.some(usesReadyMade) ? { librariesDiffer: true } : {}),
  };
}

/** The libraries that start and collect concurrent work: Python's executors, Go's errgroup, and our pipelines. */
const READY_MADE = /\bconcurrent\.futures\b|PoolExecutor\b|\berrgroup\b|goroutine-kit\/pipeline/;

function usesReadyMade(path: string): boolean {
  return READY_MADE.test(readFileSync(path, "utf8"));
}

function folderGroup(folder: string, paths: readonly string[]): SourceGroup {
  const rows = paths.map((path) => ({ label: basename(path), paths: [path] }));
  return { kind: "folder", title: folder, rows };
}

function styleOf(path: string): string | undefined {
  return STYLES.findLast(({ ending }) => path.endsWith(ending))?.label;
}

function sourcesDirectlyIn(folder: string): string[] {
  return entriesOf(folder)
    .filter((entry) => entry.isFile() && isMeasurable(entry.name))
    .map((entry) => join(folder, entry.name));
}

function entriesOf(folder: string): Dirent[] {
  const entries = readdirSync(folder, { withFileTypes: true });
  // On a foreign disk, macOS keeps the attributes of `name` in a binary file `._name`.
  return entries
    .filter(({ name }) => !name.startsWith("._"))
    .sort((one, other) => (one.name < other.name ? -1 : 1));
}

function isMeasuredFolder(name: string): boolean {
  return !name.startsWith(".") && !UNMEASURED.has(name);
}
