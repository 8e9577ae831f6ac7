/** `npm run bench -- FILE...`: a reader's own small Rafts, beside each other and the examples. */

import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { OTHER_CLOCK_ROWS, raftSweep } from "../../../src/tools/benchmark/raft/sweep.ts";
import { listed } from "../../../src/tools/benchmark/report/words.ts";
import type { ProgramPlan, SideBySide } from "../../../src/tools/benchmark/row.ts";
import type { Suite } from "../../../src/tools/benchmark/suite.ts";
import { extensionOf } from "../../../src/tools/checker/extension.ts";
import { UsageError } from "../../../src/tools/cli/command-line.ts";
import { shellWords } from "../../../src/tools/cli/run-options.ts";
import { missingLanguages } from "../../harness/languages.ts";
import { SMALL_RAFT } from "../../harness/tree.ts";
import { PROGRAMS, smallRaftBuilds } from "./build.ts";
import type { Style } from "./program.ts";
import { CELLS, LANGUAGES } from "./rows.ts";
import { adapt, type Language, smallRafts } from "./suite.ts";

export const RAFT_FILE = /\.(m?[jt]s|go|py)$/i;

/** A slice takes about 10 ms, and an election well under a second. */
const TIMEOUT_MS = 15_000;

export interface OwnFile {
  /** Absolute. */
  readonly path: string;
  /** The same file as the user named it. */
  readonly typed: string;
}

/** The files of a run are named "yours", "yours2" and so on, so only their titles identify them across runs. */
export function isOwnFile({ name }: ProgramPlan): boolean {
  return name.startsWith("yours");
}

/**
 * Compares the first file with the others, and with the examples in `languages`. A single file also gets the example in
 * its own language. A `style` selects among the examples, and adds that one to any number of files.
 *
 * @throws {UsageError} if the language of a file is not installed.
 */
export async function ownRafts(
  files: readonly OwnFile[],
  languages: readonly Language[],
  style?: Style,
): Promise<Suite> {
  const missing = await missingLanguages();
  const own = files.map(({ path, typed }, i) => {
    const reason = missing.get(extensionOf(path).slice(1));
    if (reason !== undefined) throw new UsageError(`cannot measure ${typed}: ${reason}`);
    const isUnique = files.filter((file) => basename(file.path) === basename(path)).length === 1;
    const [title, source] = [isUnique ? basename(path) : typed, readFileSync(path)];
    const example = exampleFor(path, style);
    const name = i === 0 ? "yours" : `yours${i + 1}`;
    const program: ProgramPlan = { ...example, name, title };
    // The commit does not identify a file outside the repository.
    const version = `sha256:${createHash("sha256").update(source).digest("hex")}`;
    return { path, typed, program, example, version };
  });
  const { program: first, example } = own[0] as (typeof own)[number];
  const rafts = smallRafts(languages);
  const added = rafts
    .programsOf({})
    .filter((each) => style === undefined || each.style === (style === "csp" ? "go" : "threads"));
  const needsExample = (own.length === 1 || style !== undefined) && !added.includes(example);
  const others = [
    ...own.slice(1).map(({ program }) => program),
    ...(needsExample
      ? [{ ...example, title: example.title.replace(" with", " example with") }]
      : []),
    ...added,
  ];
  const isPlain = needsExample && others.length === 1;
  const styleName = example.style === "go" ? "channel" : "lock";
  const { isBuilt, ...builds } = smallRaftBuilds({
    ...PROGRAMS,
    ...Object.fromEntries(own.map(({ program, path }) => [program.name, { file: path }])),
  });
  const queued = new Map<string, string>();
  return raftSweep({
    ...rafts,
    ...builds,
    // The drivers' `network` normally calls `deliver` directly, so a `deliver` that waits for its receiver can
    // deadlock. Whether it does depends on how the program sends and on the load. A program therefore runs without
    // queues first, and gets them (`--queued`) only after it has got stuck. TypeScript needs none, since it cannot
    // block there, and a delayed network already has a queue.
    startOf(program, flags, config) {
      const start = builds.startOf(program, flags, config);
      if ("kind" in start || !isOwnFile(program) || program.side === "ours" || config.delayMs > 0)
        return start;
      const queuedAfter = queued.get(program.name);
      if (queuedAfter) return { ...start, command: [...start.command, "--queued"], queuedAfter };
      const fallBack = (reason: string) => queued.getOrInsert(program.name, reason);
      return { ...start, fallBack };
    },
    title: `your ${first.title} beside ${isPlain ? `${SMALL_RAFT}/${PROGRAMS[example.name]?.file} (${styleName} style)` : listed(others.map(({ title }) => title))}`,
    // CPU time alone would flatter a Raft that waits.
    rows: [...rafts.rows, ...OTHER_CLOCK_ROWS],
    adapt: (config, metric) => ({ ...adapt(config, metric), mayWait: true }),
    programsOf: () => [first, ...others],
    sideBySide: {
      ...firstAgainst(first, others),
      ...(isPlain && { sides: ["your Raft", `${styleName} style`] }),
    },
    otherPairs: [],
    caveats: () => [],
    hasBaseline: () => false,
    timeoutMs: TIMEOUT_MS,
    versions: () => ({
      ...builds.versions(),
      ...Object.fromEntries(own.map(({ program, version }) => [program.title, version])),
    }),
    adviceOn({ name, title }) {
      const file = own.find(({ program }) => program.name === name);
      if (file === undefined) return undefined;
      if (!isBuilt(file.program)) return `${title} gets no figure until it compiles.`;
      return `${title} gets no figure. To find its bug, run: npm run simulate -- ${shellWords([file.typed])}
If that passes, see "In the benchmark" in docs/raft-checker.md.`;
    },
  });
}

/** The default style is that of `simulate --init`: a lock in Python, and channels in the other languages. */
function exampleFor(path: string, style: Style | undefined): ProgramPlan {
  const language = ({ ".go": "go", ".py": "py" } as const)[extensionOf(path)] ?? "ts";
  const hasLock = style === undefined ? language === "py" : style === "threads";
  const example = LANGUAGES[language][hasLock ? "lock" : "channels"];
  return CELLS.find(({ name }) => name === example) as ProgramPlan;
}

function firstAgainst(first: ProgramPlan, others: readonly ProgramPlan[]): SideBySide {
  const only = others.length === 1 ? others[0] : undefined;
  return {
    sides: [first.title, only?.title ?? "the other"],
    matches: others.map(({ name, title }) => ({
      label: only ? "" : `against ${title}`,
      // Sending fewer messages is a fair way to be faster.
      pair: { one: first.name, other: name, isSameJob: true, isClose: true },
    })),
  };
}
