/** The small Rafts with parameters: in each language, the program with channels beside the one with a lock. */

import { UsageError } from "../../../src/cli/command-line.ts";
import type { Session } from "../../../src/cli/compare/session.ts";
import { readChoice } from "../../../src/cli/run-options.ts";
import { count } from "../../../src/measure/parameters.ts";
import { canPin } from "../../../src/measure/processes/cores.ts";
import { configOf } from "../../../src/measure/raft/parameters.ts";
import { measureClusters } from "../../../src/measure/raft/round.ts";
import { type RaftPrograms, raftSweep } from "../../../src/measure/raft/sweep.ts";
import type { Suite } from "../../../src/measure/suite.ts";
import { BENCH_DIST } from "../../build.ts";
import { missingLanguages } from "../../harness/languages.ts";
import { SMALL_RAFT } from "../../harness/tree.ts";
import { phasesOf, smallRaftBuilds } from "./build.ts";
import { CELLS, namedRows } from "./rows.ts";

/** By the language's name in `--lang`. */
const LANGUAGES = {
  go: { label: "Go", one: "go", other: "go-mutex" },
  ts: { label: "TypeScript", one: "csp", other: "threads" },
  py: { label: "Python", one: "python-queue", other: "python" },
} as const;

type Language = keyof typeof LANGUAGES;

const ALL = Object.keys(LANGUAGES) as Language[];

/** The leader's inbox holds 1,024 messages, and each command in flight gets a reply from every follower. */
const MAX_REPLIES = 512;

export function smallRafts(languages: readonly Language[]): RaftPrograms {
  const chosen = languages.map((language) => LANGUAGES[language]);
  return {
    ...smallRaftBuilds(),
    name: "small-raft",
    title: `the small Raft in ${new Intl.ListFormat("en-GB").format(chosen.map(({ label }) => label))}`,
    rows: ["commit-throughput", "commit-latency"],
    parameters: [
      count({ option: "nodes", help: "cluster size", least: 2, most: 15, default: 3 }),
      count({ option: "clients", help: "concurrent clients", least: 1, most: 256, default: 16 }),
    ],
    refuse({ parameters }) {
      const { nodes, clients } = configOf(parameters);
      const most = Math.floor(MAX_REPLIES / (nodes - 1));
      return clients > most
        ? `--clients is ${clients}; with ${nodes} small Raft nodes the limit is ${most}, so that no inbox overflows`
        : undefined;
    },
    subjectsOf: () =>
      CELLS.filter(({ name }) => chosen.some(({ one, other }) => name === one || name === other)),
    sideBySide: {
      sides: ["channels", "a lock"],
      verdicts: ["channels win", "lock wins"],
      matches: chosen.map(({ label, one, other }) => ({
        label,
        pair: { one, other, isClose: true },
      })),
    },
    otherPairs: [{ one: "go", other: "python" }],
    caveats: () => [
      `The programs of ${SMALL_RAFT} have no disk, network or batching.`,
      ...(languages.includes("py") ? ["Python uses a queue in place of channels."] : []),
    ],
    phasesOf,
  };
}

const sweep = raftSweep(smallRafts(ALL));
const builds = smallRaftBuilds();

export const smallRaftSuite: Suite = {
  ...sweep,
  named: {
    ...builds,
    name: sweep.name,
    title: "a small Raft, by language and idiom",
    setting:
      "The programs of examples/27-raft: three nodes in one process, with no disk, network or batching.",
    plan: (_effort, variants) => namedRows(variants),
    measure:
      (effort, wanted) =>
      async (row, subjects, ...rest) =>
        row.name === "two-cores" && !canPin()
          ? subjects.map(() => ({ kind: "cannot", reason: "needs pinning, which takes Linux" }))
          : measureClusters(wanted, { ...builds, effort, scratch: BENCH_DIST, phasesOf })(
              row,
              subjects,
              ...rest,
            ),
    canProfile: ({ name }) => name !== "failover",
    roundMs: ({ subjects }, _rows, effort) =>
      subjects.length * { quick: 500, brief: 1_500, full: 3_000 }[effort],
  },
};

/** Returns the suite of the installed languages among those of `--lang`, and a remark on each missing one. */
export async function installedSmallRafts(
  list: string | undefined,
): Promise<Pick<Session, "suite" | "remarks">> {
  const short = list
    ?.toLowerCase()
    .replace(
      /[^,]+/g,
      (name) => ALL.find((each) => LANGUAGES[each].label.toLowerCase() === name) ?? name,
    );
  const [asked, missing] = [readChoice("--lang", short, ALL), await missingLanguages()];
  const languages = asked.filter((language) => !missing.has(language));
  const remarks = asked.flatMap((language) => missing.get(language) ?? []);
  if (languages.length === 0) throw new UsageError(`--lang: ${remarks.join(" ")}`);
  return { suite: raftSweep(smallRafts(languages)), remarks };
}
