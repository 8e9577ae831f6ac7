// Selects the tests of a release that can run through its public API.

import { readFileSync } from "node:fs";
import { join } from "node:path";

/** The folders of the library's tests. Their long files are left out. */
const LIBRARY = "csp extras/kv mistakes observe raft runtime testing threading";
/** The other folders with such tests in earlier releases. */
const EARLIER = "conformance context interop parallel pipeline sync time";

/**
 * Parts of the paths of the tests that run although they are long: those of commands, NATS, workers and clusters. The other
 * tests in their folders use internal names, or take minutes.
 */
const LONG = `cli/command-line. cli/examples/command. cli/main. cli/metrics. cli/raft- cli/simulate.
  nats/lease. nats/options. nats/queue. nats/refusals. workers/hosts/ workers/program-worker/ workers/values/
  parallel/deadlock. parallel/death. parallel/process. threading/os/process.
  processes/exits. processes/faults. processes/open-files. kv/cluster. kv/cut-off. kv/server-stop.`.split(
  /\s+/,
);

const prefixesOf = (folders: string): string[] => folders.split(" ").map((name) => `test/${name}/`);
const isLong = (file: string): boolean => LONG.some((part) => file.includes(`/${part}`));

export function selectTests(files: readonly string[]): string[] {
  const folders = prefixesOf(`${LIBRARY} ${EARLIER}`);
  const isOfLibrary = (file: string) =>
    folders.some((folder) => file.startsWith(folder)) && !/\.(long|seeds)\./.test(file);
  return files.filter((file) => file.endsWith(".test.ts") && (isOfLibrary(file) || isLong(file)));
}

/** Returns the patterns that select none of these files. In the last release, that means that tests were renamed. */
export function unmatchedPatterns(selected: readonly string[]): string[] {
  const patterns = [...prefixesOf(LIBRARY), ...LONG];
  return patterns.filter((part) => !selected.some((file) => file.includes(part)));
}

/** Reports whether a file needs the longer time limit. The quick mode would not even load one that is tagged as a whole. */
export function isSlow(root: string, file: string): boolean {
  return isLong(file) || /(@module-tag |tags: ")slow/.test(readFileSync(join(root, file), "utf8"));
}
