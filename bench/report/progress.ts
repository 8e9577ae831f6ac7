/**
 * Shows the progress of a run. A terminal shows the current measurement and the time left; other outputs get
 * a line for each build and each round.
 *
 * Invariant: once the signal is aborted, nothing new starts, and the promise resolves.
 */

import { Listr } from "listr2";
import type { Comparison } from "../../src/cli/compare/rounds/comparison.ts";
import type { Progress } from "../../src/cli/compare/rounds/interleaved.ts";

/** Prints a line; null if the terminal shows a list instead. */
export type PlainLines = ((line: string) => void) | null;

/** Builds, then measures. Rejects if a build or a measurement is broken. */
export async function runShown(
  comparison: Comparison,
  signal: AbortSignal,
  plain: PlainLines,
): Promise<void> {
  if (plain !== null) return runPlain(comparison, signal, plain);
  const list = new Listr(
    [
      {
        title: "Build",
        task: async (_: unknown, shown: { output: string }) => {
          for (const build of comparison.builds) {
            shown.output = build.title;
            if (!signal.aborted) await build.run();
          }
        },
      },
      {
        title: "Measure",
        task: (_: unknown, shown: { output: string }) =>
          comparison.measure((at) => {
            shown.output = `${roundText(at)}: ${at.row}`;
          }),
      },
    ],
    // The command handles Ctrl-C itself.
    { registerSignalListeners: false, rendererOptions: { collapseSubtasks: false } },
  );
  await list.run();
}

async function runPlain(
  comparison: Comparison,
  signal: AbortSignal,
  say: (line: string) => void,
): Promise<void> {
  for (const build of comparison.builds) {
    if (signal.aborted) return;
    say(`build: ${build.title}`);
    await build.run();
  }
  let last = 0;
  await comparison.measure((at) => {
    if (at.round !== last) say(`measure: ${roundText(at)}`);
    last = at.round;
  });
}

/** For example "round 5, 2:41 left, 7 questions open". */
export function roundText({ round, leftMs, open }: Progress): string {
  const left = leftMs === null ? [] : [`${clockText(leftMs)} left`];
  const questions = open === null ? [] : [`${open} question${open === 1 ? "" : "s"} open`];
  return [`round ${round}`, ...left, ...questions].join(", ");
}

function clockText(ms: number): string {
  const seconds = Math.max(0, Math.round(ms / 1_000));
  return `${Math.floor(seconds / 60)}:${`${seconds % 60}`.padStart(2, "0")}`;
}
