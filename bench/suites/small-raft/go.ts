/**
 * The build of a Go driver with a program of examples/27-raft. Go cannot import a package `main`, but a test file can
 * join one, and its `TestMain` then runs in place of `main`.
 */

import { execFile } from "node:child_process";
import { copyFile, mkdir } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";

interface GoBuild {
  /** The file with `TestMain`; the load driver by default. */
  readonly driver?: URL;
  readonly program?: URL | string;
  readonly flags?: readonly string[];
  readonly signal?: AbortSignal;
}

/** Builds in `folder` and returns the path of the executable. Rejects with the compiler's output. */
export async function buildGoDriver(folder: string, build: GoBuild = {}): Promise<string> {
  const {
    driver = new URL("load.go", import.meta.url),
    program = new URL("../../../examples/27-raft/raft.go", import.meta.url),
    flags = [],
    signal,
  } = build;
  await mkdir(folder, { recursive: true });
  await copyFile(program, join(folder, "raft.go"));
  await copyFile(driver, join(folder, "driver_test.go"));
  // Windows needs the extension, and other systems ignore it.
  const args = [
    "test",
    "-c",
    "-vet=off",
    ...flags,
    "-o",
    "driver.exe",
    "raft.go",
    "driver_test.go",
  ];
  await promisify(execFile)("go", args, { cwd: folder, signal });
  return join(folder, "driver.exe");
}
