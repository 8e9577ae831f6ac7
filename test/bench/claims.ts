// Checks a sentence of the published prose against every published run, or against their mean.

import { expect, it } from "vitest";
import { entriesOf, type PublishedRun, readPublished } from "../../bench/report/published-runs.ts";
import { typical } from "../../src/tools/benchmark/statistics.ts";

/** The words on the page, the values that they speak of, and the bounds within which the words are true. */
export type Claim = readonly [
  quote: string,
  values: number | number[],
  min: number,
  max: number,
  of?: "mean",
];

/** Returns a program's figure in one run, or NaN if that run has none. */
export type FigureOf = (row: string, program: string) => number;

const { history } = readPublished();

/** The full Rafts on one event loop go by "csp" and "threads", like the small ones. */
function figuresIn(run: PublishedRun): FigureOf {
  return (row, program) => {
    const figures = entriesOf([run], row)[0]?.figures[row];
    return figures?.[program] ?? figures?.[`${program}-event-loop`] ?? Number.NaN;
  };
}

/** Returns a value for each run that has the figures for it. */
export function inEveryRun(of: (figure: FigureOf) => number): number[] {
  return history.map((run) => of(figuresIn(run))).filter((each) => !Number.isNaN(each));
}

/** Returns whether each program has the larger figure in some run. */
export function eitherLeads(row: string, one: string, other: string): boolean {
  const ratios = inEveryRun((figure) => figure(row, one) / figure(row, other));
  return Math.min(...ratios) < 1 && Math.max(...ratios) > 1;
}

/** Adds a test for each claim. Some run must have each of its values, so that a misspelt name fails. */
export function checkClaims(text: string, claimsIn: (figure: FigureOf) => readonly Claim[]): void {
  const byRun = history.map((run) => claimsIn(figuresIn(run)));
  for (const [at, [quote, values, min, max, of]] of (byRun[0] ?? []).entries())
    it(`“${quote}”`, () => {
      expect(text.replaceAll(/\s+/g, " ").includes(quote), "the page says so").toBe(true);
      for (const nth of [values].flat().keys()) {
        const found = byRun
          .map((claims) => Number([claims[at]?.[1]].flat()[nth]))
          .filter((each) => !Number.isNaN(each));
        expect(found.length, `runs with value ${nth}`).toBeGreaterThan(0);
        expect(
          (of === "mean" ? [typical(found)] : found).filter((each) => each < min || each > max),
          `value ${nth} outside ${min} to ${max}`,
        ).toEqual([]);
      }
    });
}
