// Compares many random programs in one call, because a single build compiles them all for Go.

import * as fc from "fast-check";
import { forbiddenByModel, forbiddenOutcome, outcomesOf, typescriptOutcomes } from "./compare.ts";
import { determinatePrograms, unrestrictedPrograms } from "./generate.ts";
import type { Outcome } from "./outcome.ts";
import { printGo } from "./print-go.ts";
import type { Program } from "./program.ts";
import { runGo } from "./toolchain.ts";

export interface Options {
  /** Whether Go itself runs the programs too. */
  readonly withGo: boolean;
}

export interface Report {
  /** The number of programs that were compared; those with too many states were skipped. */
  readonly compared: number;
  /** The number of compared programs that can have more than one outcome. */
  readonly open: number;
  /** A description of each difference, with the program. */
  readonly failures: readonly string[];
}

const SEEDS = [1, 2, 3, 4];
/** The number of times that Go runs a program that may have several outcomes. */
const GO_RUNS = 4;

/** Checks on unrestricted programs that the model allows all outcomes of this package and of Go. */
export async function compareUnrestricted(
  count: number,
  seed: number,
  { withGo }: Options,
): Promise<Report> {
  const programs = (await fc.sample(unrestrictedPrograms, { seed, numRuns: count })).flatMap(
    (program, i) => {
      const allowed = outcomesOf(program);
      return allowed === undefined
        ? []
        : [{ program, allowed, name: `unrestricted program ${i} of seed ${seed}` }];
    },
  );
  const go = withGo
    ? await runGo(
        programs.map((p) => p.program),
        GO_RUNS,
      )
    : [];
  const failures: string[] = [];
  for (const [i, { program, allowed, name }] of programs.entries()) {
    const ours = await forbiddenOutcome(program, allowed, SEEDS);
    const model = forbiddenByModel(program, allowed, go[i] ?? []);
    for (const failure of [ours, model]) {
      if (failure !== undefined) failures.push(`${name}: ${failure}`);
    }
  }
  const open = programs.filter(({ allowed }) => allowed.size > 1).length;
  return { compared: programs.length, open, failures };
}

/** Checks on determinate programs that every run, here and in Go, has the same outcome. */
export async function compareDeterminate(
  count: number,
  seed: number,
  { withGo }: Options,
): Promise<Report> {
  const programs = await fc.sample(determinatePrograms, { seed, numRuns: count });
  const go = withGo ? await runGo(programs, 2) : [];
  const failures: string[] = [];
  for (const [i, program] of programs.entries()) {
    const failure = await differenceIn(program, go[i] ?? []);
    if (failure !== undefined) {
      failures.push(`determinate program ${i} of seed ${seed}: ${failure}`);
    }
  }
  return { compared: programs.length, open: 0, failures };
}

async function differenceIn(program: Program, go: readonly Outcome[]): Promise<string | undefined> {
  let expected = go[0];
  for (const outcome of go) {
    if (outcome !== expected) return `Go itself differs:\n\n${expected}\n\n${outcome}`;
  }
  for await (const { outcome, how, typescript } of typescriptOutcomes(program, SEEDS)) {
    expected ??= outcome;
    if (outcome === expected) continue;
    return [
      `${how}: outcome:`,
      outcome,
      go.length > 0 ? "outcome in Go:" : "outcome in the first run:",
      expected,
      ...["as TypeScript:", typescript, "as Go:", printGo(program, "program")],
    ].join("\n\n");
  }
  return undefined;
}
