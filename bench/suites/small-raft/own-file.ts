/** `npm run bench -- FILE`: a reader's own small Raft beside the example in its language. */

import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { basename, extname } from "node:path";
import { UsageError } from "../../../src/cli/command-line.ts";
import { shellWords } from "../../../src/cli/run-options.ts";
import { raftSweep } from "../../../src/measure/raft/sweep.ts";
import type { SubjectPlan, Suite } from "../../../src/measure/suite.ts";
import { missingLanguages } from "../../harness/languages.ts";
import { SMALL_RAFT } from "../../harness/tree.ts";
import { PROGRAMS, smallRaftBuilds } from "./build.ts";
import { CELLS } from "./rows.ts";
import { smallRafts } from "./suite.ts";

export const RAFT_FILE = /\.(m?[jt]s|go|py)$/;

/** A turn takes about 10 ms, and an election well under a second. */
const TIMEOUT_MS = 15_000;

/**
 * `path` is absolute, and `typed` is the same file as the user named it.
 *
 * @throws {UsageError} if its language is not installed.
 */
export async function ownRaft(path: string, typed: string): Promise<Suite> {
  const [source, language, title] = [readFileSync(path), extname(path).slice(1), basename(path)];
  const missing = (await missingLanguages()).get(language);
  if (missing !== undefined) throw new UsageError(`cannot measure ${typed}: ${missing}`);
  const other =
    { go: "go", py: "python" }[language] ??
    (/from\s*["']goroutine-kit\/threading/.test(source.toString()) ? "threads" : "csp");
  const example = CELLS.find(({ name }) => name === other) as SubjectPlan;
  const builds = smallRaftBuilds({ ...PROGRAMS, yours: { file: path } });
  return {
    ...raftSweep({
      ...smallRafts([]),
      ...builds,
      title: `your ${title} beside ${SMALL_RAFT}/${PROGRAMS[other]?.file}`,
      subjectsOf: () => [
        { ...example, name: "yours", title },
        { ...example, title: `${example.title.split(" ")[0]} example` },
      ],
      sideBySide: {
        sides: ["your Raft", "the example"],
        // Sending fewer messages is a fair way to be faster.
        matches: [{ label: "", pair: { one: "yours", other, isSameJob: true, isClose: true } }],
      },
      caveats: () => [],
      hasBaseline: () => false,
      timeoutMs: TIMEOUT_MS,
      // The commit does not identify a file outside the repository.
      versions: () => ({
        ...builds.versions(),
        [title]: `sha256:${createHash("sha256").update(source).digest("hex")}`,
      }),
    }),
    adviceOn: ({ name }) =>
      name === "yours"
        ? `${title} gets no figure. To find its bug, run: npm run simulate -- ${shellWords([typed])}`
        : undefined,
  };
}
