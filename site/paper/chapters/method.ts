/** The last chapters: method, machine, missing results and sources. */

import { digits } from "../../../src/measure/report/words.ts";
import type { ResultSet, SubjectResult as Subject } from "../../../src/measure/results.ts";
import {
  type Block,
  escaped,
  folded,
  heading,
  list,
  paragraph,
  table,
} from "../../document/document.ts";

const EFFORTS = {
  quick: "quick: every program once on a small input",
  brief: "brief",
  full: "full",
} as const;

/** `figuresPage` is the address of a page with the details of the run. Without one, they follow here. */
export function method(results: ResultSet, figuresPage: string | undefined): readonly Block[] {
  const cores = results.machine.canPin
    ? "and they share one core, unless they use several cores or a disk"
    : "which this machine could not pin to a core";
  return [
    heading(2, "How it was measured"),
    paragraph(
      `In each round of a speed test, every program gets a fresh process, ${cores}. They take turns of about 10 ms, so background load ` +
        "affects them equally. Each result is checked. Figures and ratios are geometric means over the rounds, and a " +
        `ratio has a 95% confidence interval. ${runsInWords(results)}Another day, processor or version, or a little ` +
        "tuning, can move a ratio by more than that: on our machines, Go had 5 to 8 times Python's throughput.",
    ),
    paragraph(
      "To measure on your own machine, run `npm install && npm start` in a clone. " +
        (figuresPage === undefined
          ? "The file `bench/README.md` describes the method in full."
          : `[Benchmarks](${figuresPage}) has the hardware, versions and further results, including etcd's.`),
    ),
    ...(figuresPage === undefined ? details(results) : []),
  ];
}

function runsInWords({ runs }: ResultSet): string {
  return runs === undefined
    ? ""
    : `The rounds come from ${runs} separate runs, and each interval is widened to contain the ratio of every run. `;
}

function details(results: ResultSet): readonly Block[] {
  const { machine, versions, commit } = results;
  return [
    folded(
      "The machine and the run",
      table(
        "The machine and the run.",
        "words",
        ["", ""],
        [
          ["processor", escaped(machine.cpu)],
          ["cores", `${machine.cores}`],
          ["memory", `${digits(machine.memoryBytes / 2 ** 30)} GiB`],
          ["system", escaped(`${machine.platform} ${machine.arch}`)],
          ["started", results.startedAt],
          ["duration", `${Math.round(results.lastedMs / 1_000)} s`],
          ["effort", EFFORTS[results.effort]],
          ["commit", commit === null ? "unknown: not a repository" : commit.slice(0, 12)],
          ...Object.entries(versions).map(([name, version]) => [escaped(name), escaped(version)]),
        ],
      ),
    ),
    ...leftOut(results),
  ];
}

export const SOURCES: readonly Block[] = [
  heading(2, "Sources"),
  list(
    "Diego Ongaro, John Ousterhout: *In Search of an Understandable Consensus Algorithm*, extended version, 2014",
    "Diego Ongaro: *Consensus: Bridging Theory and Practice*, Stanford, 2014",
    "Michael Fischer, Nancy Lynch, Michael Paterson: *Impossibility of Distributed Consensus with One Faulty Process*, 1985",
    "C. A. R. Hoare: *Communicating Sequential Processes*, 1978; *Monitors: An Operating System Structuring Concept*, 1974",
    "G. Ann Campbell: *Cognitive Complexity*, SonarSource, 2018",
    "[Lukas Kiederle: Compare Go Parallel Programming with Python](https://github.com/LukasKiederle/seminar-compare-go), the finished paper at commit 8633e13",
    "[Multithreading in Go](https://pragmacoders.com/blog/multithreading-in-go-a-tutorial)",
    "[Multithreading in Python: synchronization](https://www.geeksforgeeks.org/multithreading-in-python-set-2-synchronization/)",
    "[Concepts of programming languages](https://github.com/jweigend/concepts-of-programming-languages)",
    "[Python support for free threading](https://docs.python.org/howto/free-threading-python.html)",
  ),
];

/** Every missing result with its reason. */
function leftOut({ suites }: ResultSet): readonly Block[] {
  const reasons = suites.flatMap(({ rows }) =>
    rows.flatMap(({ title, subjects }) =>
      subjects.flatMap((subject) => {
        const why = reasonOf(subject);
        if (why === "") return [];
        const [name = ""] = subject.title.split(",");
        // Some reasons begin with the name.
        return [{ what: why.startsWith(name) ? why : `${subject.title}: ${why}`, where: title }];
      }),
    ),
  );
  const grouped = new Map<string, Set<string>>();
  for (const { what, where } of reasons) {
    const key = escaped(what.split("\n")[0] ?? "");
    grouped.set(key, (grouped.get(key) ?? new Set()).add(where));
  }
  if (grouped.size === 0) return [];
  return [
    folded(
      "Missing results",
      list(...[...grouped].map(([key, rows]) => `${key} (${[...rows].map(escaped).join(", ")})`)),
    ),
  ];
}

function reasonOf({ outcome }: Subject): string {
  switch (outcome.kind) {
    case "measured":
      return "";
    case "not reached":
      return "the run was stopped first";
    case "not installed":
      return `${outcome.what} is not installed`;
    case "failed":
      return `failed: ${outcome.reason}`;
    case "cannot":
      return outcome.reason;
  }
}
