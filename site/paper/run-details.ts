/** The circumstances of a reader's run: its warnings, its machine and its missing results. */

import {
  type Block,
  escaped,
  folded,
  list,
  notice,
  table,
} from "../../bench/report/document/document.ts";
import { noticesOf } from "../../src/tools/benchmark/report/notices.ts";
import { digits } from "../../src/tools/benchmark/report/words.ts";
import type {
  ProgramResult as MeasuredProgram,
  ResultSet,
} from "../../src/tools/benchmark/results.ts";

const RUN_LENGTHS = {
  quick: "quick: every program once on a small input",
  brief: "brief",
  full: "full",
} as const;

export function warningsAbout(results: ResultSet): readonly Block[] {
  const { runLength, ended, suites } = results;
  const failed = suites
    .flatMap(({ rows }) => rows.flatMap(({ programs }) => programs))
    .filter(({ outcome }) => outcome.kind === "failed").length;
  return [
    runLength === "quick" &&
      "A quick run: every program ran once on a small input, to check its answer. Do not compare or quote its figures.",
    ...noticesOf(results).map(escaped),
    ended === "early" && "The run was ended early. The results that it did not reach are missing.",
    failed > 0 &&
      `${failed === 1 ? "One measurement" : `${failed} measurements`} failed: see “Missing results” in the appendix.`,
  ].flatMap((text) => (text === false ? [] : notice(text)));
}

export function detailsOf(results: ResultSet): readonly Block[] {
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
          ["run length", RUN_LENGTHS[results.runLength]],
          ["commit", commit === null ? "unknown: not a repository" : commit.slice(0, 12)],
          ...Object.entries(versions).map(([name, version]) => [escaped(name), escaped(version)]),
        ],
      ),
    ),
    ...leftOut(results),
  ];
}

/** Every missing result with its reason. */
function leftOut({ suites }: ResultSet): readonly Block[] {
  const reasons = suites.flatMap(({ rows }) =>
    rows.flatMap(({ title, programs }) =>
      programs.flatMap((program) => {
        const why = reasonOf(program);
        if (why === "") return [];
        const [name = ""] = program.title.split(",");
        // Some reasons begin with the name.
        return [{ what: why.startsWith(name) ? why : `${program.title}: ${why}`, where: title }];
      }),
    ),
  );
  const grouped = new Map<string, Set<string>>();
  for (const { what, where } of reasons) {
    const key = escaped(what.split("\n")[0] ?? "");
    grouped.getOrInsert(key, new Set()).add(where);
  }
  if (grouped.size === 0) return [];
  return [
    folded(
      "Missing results",
      list(...[...grouped].map(([key, rows]) => `${key} (${[...rows].map(escaped).join(", ")})`)),
    ),
  ];
}

function reasonOf({ outcome }: MeasuredProgram): string {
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
