/** The lineups of `npm run bench`: the full Rafts and the small Rafts of a source tree. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { twinsLineup } from "../../src/measure/raft/lineup.ts";
import type { Lineup } from "../../src/measure/workbench/lineup.ts";
import { languageNotices, languageVersions } from "../harness/languages.ts";
import { buildSmallRafts, NOT_BUILT, paceOf, startOfRaft } from "../suites/small-raft/build.ts";
import { CELLS } from "../suites/small-raft/suite.ts";
import { buildTree, SMALL_RAFT, type Tree } from "./tree.ts";

export function fullLineup(tree: Tree): Lineup {
  return {
    ...twinsLineup([process.execPath, join(tree.folder, "src/measure/raft/child.js")]),
    buildMs: 1_000,
    prepare: (_rows, signal) => buildTree(tree, "src/measure/raft/child.ts", signal),
  };
}

/** The programs with channels and with a lock, by the language's name in `--lang`. */
export const SMALL_LANGUAGES = {
  go: { label: "Go", one: "go", other: "go-mutex" },
  ts: { label: "TypeScript", one: "csp", other: "threads" },
  py: { label: "Python", one: "python-queue", other: "python" },
} as const;

export type Language = keyof typeof SMALL_LANGUAGES;

/** The programs that older commits lack. */
const VARIANTS: Readonly<Record<string, string>> = {
  "go-mutex": "variants/raft_mutex.go",
  "python-queue": "variants/raft_queue.py",
};

export function smallLineup(tree: Tree, languages: readonly Language[]): Lineup {
  const chosen = languages.map((language) => SMALL_LANGUAGES[language]);
  const hasGo = languages.includes("go");
  let built = NOT_BUILT;
  return {
    name: "small-raft",
    title: `the small Raft in ${new Intl.ListFormat("en-GB").format(chosen.map(({ label }) => label))}`,
    subjects: CELLS.filter(({ name }) =>
      chosen.some(({ one, other }) => name === one || name === other),
    ),
    matches: chosen.map(({ label, one, other }) => ({
      label,
      pair: { one, other, isClose: true },
    })),
    otherPairs: [{ one: "go", other: "python" }],
    sides: ["channels", "a lock"],
    verdicts: ["channels win", "lock wins"],
    axes: ["nodes", "clients"],
    hasFailover: false,
    buildMs: hasGo ? 4_000 : 1_000,
    caveat: languages.includes("py") ? "Python uses a queue in place of channels." : "",
    settingOf: () =>
      `The programs of ${SMALL_RAFT}: all nodes in one process, with no disk, network or batching.`,
    async prepare(_rows, signal) {
      await buildTree(tree, "bench/suites/small-raft/load.ts", signal);
      built = await buildSmallRafts({ sources: tree.folder, compiled: tree.folder, hasGo }, signal);
    },
    paceOf,
    startOf(subject, flags) {
      const variant = VARIANTS[subject.name];
      if (variant !== undefined && !existsSync(join(tree.folder, SMALL_RAFT, variant)))
        return {
          kind: "cannot",
          reason: `${tree.commit?.slice(0, 8) ?? "the working tree"} has no ${variant}`,
        };
      return startOfRaft(built, subject, flags);
    },
    versions: () => languageVersions(built),
    notices: () => (languages.includes("py") ? languageNotices(built) : []),
  };
}
