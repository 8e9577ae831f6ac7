/**
 * Joins a Go program to a driver, for the checker and for the benchmark.
 *
 * A driver is the Go code that runs the program for us. The members that it needs are unexported, so an adapter file is
 * added to the program's package to hand them over. The driver is a package of its own, and an external test file
 * starts it in place of `main`.
 *
 * Invariant: the names that are added to the program's package never clash with the program's own.
 */

import { basename } from "node:path";

/** The only file of ours that refers to the program, so an error in it means that the program lacks a member. */
export const ADAPTER_FILE = "goroutine-kit-adapter.go";

/** The start of every name that an adapter declares or imports. */
const PREFIX = "goroutineKit";
const PACKAGE_NAME = /^((?:\s|\/\/[^\n]*\n|\/\*(?:(?!\*\/).)*\*\/)*)package\s+([\p{L}\p{N}_]+)/su;

export interface Joined {
  /** The program's file, for compiler errors and stack traces. */
  readonly path: string;
  readonly source: string;
  /** The source of the adapter. */
  readonly adapter: string;
  /** The import path of the driver. */
  readonly driver: string;
  /** The test function that calls the package `driver`. */
  readonly entry: string;
}

/** Returns the files of the program's package by name, without build constraints. */
export function packageFiles({
  path,
  source,
  adapter,
  driver,
  entry,
}: Joined): Map<string, string> {
  // Go gives a meaning to some other names, such as those that end in _test.
  const name = PACKAGE_NAME.exec(source)?.[2] === "main" ? "main" : "raft";
  const inPackage = (text: string) =>
    withoutConstraints(text).replace(PACKAGE_NAME, `$1package ${name}`);
  let prefix = PREFIX;
  while (source.includes(prefix)) prefix += "_";
  return new Map([
    // The directive keeps the program's own name in compiler errors and stack traces.
    ["raft.go", `//line ${basename(path)}:1:1\n${inPackage(source)}`],
    [ADAPTER_FILE, inPackage(adapter).replaceAll(PREFIX, prefix)],
    [
      "goroutine-kit_test.go",
      `package ${name}_test\n\nimport "testing"\nimport driver "${driver}"\n\n${entry}\n`,
    ],
  ]);
}

export function withoutConstraints(source: string): string {
  return source.replace(/^\/\/(go:build| \+build) .*/gm, "");
}
