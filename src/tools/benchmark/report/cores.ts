/**
 * Works out how many cores each program of a run could use, for reports. Most get one, however many the machine has.
 */

import type { Machine } from "../results.ts";
import type { ProgramPlan, Row } from "../row.ts";
import type { Presentation } from "./presentation.ts";
import { listed } from "./words.ts";

/** The measured rows of a suite. */
interface Measurements {
  readonly presentation: Pick<Presentation, "coresOf">;
  readonly rows: readonly Row[];
}

/** Every suite sets GOMAXPROCS for Go, so that limit holds even where a process cannot be pinned. */
const isGo = ({ deployment }: ProgramPlan): boolean => deployment === "goroutines";

/**
 * Returns undefined for virtual time, which no core affects, and for an older saved run, which lacks this.
 */
export function coresOf(
  { cores, canPin }: Machine,
  presentation: Measurements["presentation"],
  row: Row,
  program: ProgramPlan,
): number | undefined {
  if (row.clock === "virtual" || canPin === undefined) return undefined;
  const isSpread = program.hasManyCores || row.parameters?.["storage"] === "disk";
  const planned = presentation.coresOf?.(row, program) ?? (isSpread ? "all" : 1);
  return planned !== "all" && (canPin || isGo(program)) ? Math.min(planned, cores) : cores;
}

/** For example "Each program ran on one core (GOMAXPROCS=1 in Go)." Empty if that is unknown. */
export function coresInWords(machine: Machine, suites: readonly Measurements[]): string {
  const all = suites.flatMap(({ presentation, rows }) =>
    rows.flatMap((row) =>
      row.programs.flatMap((program) => {
        const cores = coresOf(machine, presentation, row, program);
        return cores && program.outcome.kind === "measured" ? { row, program, cores } : [];
      }),
    ),
  );
  const counts = [...new Set(all.map(({ cores }) => cores))].sort((a, b) => a - b);
  const [least, ...more] = counts;
  if (least === undefined) return "";
  const hasLimitedGo = all.some(({ program, cores }) => isGo(program) && cores === 1);
  const inWords = (cores: number): string =>
    cores === 1
      ? "one core"
      : `${cores > 2 && cores === machine.cores ? "all " : ""}${cores} cores`;
  if (!machine.canPin && more.length > 0)
    return `The programs were not pinned and could use ${inWords(machine.cores)}, except where GOMAXPROCS limited Go to ${inWords(least)}.`;
  const exceptions = more.map((cores) => {
    const own = all.filter((each) => each.cores === cores);
    const others = all.filter((each) => each.cores !== cores);
    const deployments = new Set(own.map(({ program }) => program.deployment));
    if (
      !deployments.has(undefined) &&
      !others.some((each) => deployments.has(each.program.deployment))
    )
      return ` Those with ${[...deployments].join(" or ")} could use ${inWords(cores)}.`;
    // A program stands for itself only if it has these cores wherever it runs, and others in its row do not.
    const names = own.map(({ row, program }) =>
      others.some((each) => each.row === row) &&
      !others.some((each) => each.program.title === program.title)
        ? program.title
        : row.title,
    );
    const quoted = [...new Set(names)].map((name) => `“${name}”`);
    return ` These could use ${inWords(cores)}: ${listed(quoted)}.`;
  });
  return [
    least === 1 ? "Each program ran on one core" : `Each program could use ${inWords(least)}`,
    hasLimitedGo ? " (GOMAXPROCS=1 in Go)" : "",
    more.length > 0 ? ", with some exceptions." : ".",
    ...exceptions,
  ].join("");
}
