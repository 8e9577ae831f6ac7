/**
 * `simulate --init FILE`: writes a skeleton of the small Raft.
 *
 * Invariant: an existing file is never changed.
 */

import { mkdirSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { extensionOf } from "../../checker/extension.ts";
import { type Example, skeletonOf } from "../../checker/skeleton/generate.ts";
import { invalidValue, UsageError } from "../command-line.ts";
import type { RaftName } from "./full-raft.ts";
import { COMMAND, type Output } from "./output.ts";
import { fromUserFolder, GUIDE, quoted } from "./paths.ts";

const TYPESCRIPT = { csp: "raft.ts", threads: "raft.threads.ts" } as const;

const EXAMPLES: Readonly<Record<string, Readonly<Record<RaftName, Example>>>> = {
  ".ts": TYPESCRIPT,
  ".mts": TYPESCRIPT,
  ".go": { csp: "raft.go", threads: "variants/raft_mutex.go" },
  ".py": { csp: "variants/raft_queue.py", threads: "raft.py" },
};

/** Without a style, Python gets the lock style, and the other languages the channel style. Returns the exit status. */
export function initFile(file: string, style: RaftName | undefined, { out }: Output): number {
  const extension = extensionOf(file);
  const examples = EXAMPLES[extension];
  if (examples === undefined)
    throw invalidValue(
      "--init",
      `a file that ends in one of ${Object.keys(EXAMPLES).join(", ")}`,
      file,
    );
  const example = examples[style ?? (extension === ".py" ? "threads" : "csp")];
  const path = fromUserFolder(file);
  const skeleton = skeletonOf(example);
  try {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, skeleton, { flag: "wx" });
  } catch (error) {
    const { code, syscall } = error as NodeJS.ErrnoException;
    throw new UsageError(
      code === "EEXIST" && syscall === "open"
        ? `${path} already exists, and --init never overwrites a file`
        : `cannot write ${path} (${code})`,
    );
  }
  out(`Wrote ${file}. Fill in the gaps marked TODO(elections), and then run:
  ${COMMAND} ${quoted(file)} --stage elections
The guide is ${GUIDE}
`);
  return 0;
}
