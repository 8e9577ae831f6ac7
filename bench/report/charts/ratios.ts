/**
 * Paired ratios: for each compared pair, a dot at its ratio and a bar for its interval, against a line at 1. An
 * undecided ratio is a grey diamond on a dashed line instead, so that it cannot be taken for a win.
 */

import * as Plot from "@observablehq/plot";
import {
  intervalOf,
  NO_WINNER,
  narrowInterval,
  ratioText,
  times,
} from "../../../src/tools/benchmark/report/words.ts";
import type { Ratio } from "../../../src/tools/benchmark/statistics.ts";
import { verdictOf } from "../../../src/tools/benchmark/verdicts.ts";
import { type Chart, drawTwice } from "./draw.ts";
import { type ColourName, colour } from "./palette.ts";
import { type LabelledRow, rowChart } from "./rows.ts";

export interface Line {
  readonly label: string;
  readonly colour: ColourName;
  readonly ratio: Ratio;
  /** Printed beside the bar. Default: the ratio with its interval. */
  readonly text?: string | undefined;
  /** In words, such as "faster". By default, a line without a `text` has one only if the usual rule leaves it undecided. */
  readonly verdict?: string;
  /** Consecutive lines with the same heading stand below it. */
  readonly heading?: string;
  /** The published ratio, drawn as a ring. A table has the figures of such a line, so the chart prints only its verdict. */
  readonly published?: number | undefined;
}

/** `names` are short words for the first and the second program. Returns undefined if there are no lines. */
export function ratiosChart(
  name: string,
  title: string,
  lines: readonly Line[],
  names?: readonly [one: string, other: string],
): Chart | undefined {
  if (lines.length === 0) return undefined;
  const rows = lines.map(({ colour: own, ratio, ...line }) => {
    const { text, verdict = !text && verdictOf(ratio) === "noisy" ? NO_WINNER.noisy : "" } = line;
    const isUndecided = verdict === NO_WINNER.noisy || verdict === NO_WINNER.floor;
    // One line would leave a phone no room for the bars.
    const below = verdict ? [narrowInterval(intervalOf(ratio)), ...verdict.split(" ")] : [];
    return {
      ...ratio,
      ...line,
      key: [line.heading, line.label].filter(Boolean).join(": "),
      colour: colour(own),
      isUndecided,
      verdict,
      value: text ?? [ratioText(ratio), verdict].filter(Boolean).join(", "),
      brief: [times(ratio.mean), ...below].join("\n"),
    };
  });
  const decided = rows.filter(({ isUndecided }) => !isUndecided);
  const undecided = rows.filter(({ isUndecided }) => isUndecided);
  const open = { y: "key", stroke: colour("faint"), strokeWidth: 1.5 };
  const description = `${title}: ${rows.map(({ key, value }) => `${key} ${value}`).join(", ")}.`;
  const rings = rows.flatMap(({ key, published: at }) => (at ? { key, low: at, high: at } : []));
  const scale = ratioScale([...rows, ...rings]);
  const marks = [
    Plot.gridX(scale.ticks),
    Plot.axisX(scale.ticks, { text: tickText, label: null }),
    Plot.ruleX([1], { stroke: colour("ink") }),
    Plot.ruleY(decided, {
      y: "key",
      x1: "low",
      x2: "high",
      stroke: "colour",
      strokeWidth: 5,
      strokeOpacity: 0.45,
      strokeLinecap: "round",
    }),
    Plot.dot(decided, { y: "key", x: "mean", fill: "colour", r: 4 }),
    ...undecided.flatMap((row) => [
      Plot.ruleY([row], { ...open, x1: "low", x2: "high", strokeDasharray: "3 3" }),
      Plot.dot([row], { ...open, x: "mean", fill: colour("paper"), symbol: "diamond", r: 4 }),
    ]),
    rings.length > 0 ? Plot.dot(rings, { y: "key", x: "low", stroke: colour("ink"), r: 6 }) : null,
  ];
  const [least = 1, most = 1] = scale.domain ?? [];
  const sides: readonly [string, string] = names
    ? [`${names[1]}\n← faster`, `${names[0]}\nfaster →`]
    : ["← slower", "faster →"];
  const reading = { at: Math.log(1 / least) / Math.log(most / least), sides };
  const drawn = drawTwice(description, (width, isNarrow) => {
    const shown = rows.flatMap(
      ({ heading, label, key, value, brief, verdict }, i): LabelledRow[] => [
        ...(heading && heading !== rows[i - 1]?.heading
          ? [{ label: heading, key: `${i}`, value: "", isHeading: true } as const]
          : []),
        { label, key, value: rings.length > 0 ? verdict : isNarrow ? brief : value },
      ],
    );
    return rowChart(shown, width, reading, { x: scale, marks });
  });
  return { name, title, description, ...drawn };
}

/** Round numbers for ticks, from fine to coarse. */
const LADDERS: readonly (readonly number[])[] = [
  [0.7, 0.8, 0.9, 1, 1.1, 1.2],
  [0.4, 0.6, 0.8, 1, 1.2, 1.5, 2, 3],
  [0.1, 0.2, 0.5, 1, 2, 5, 10, 20],
  [0.0001, 0.001, 0.01, 0.1, 1, 10, 100, 1_000, 10_000],
];
const MAX_TICKS = 5;

/** A log scale that contains 1 and all intervals, so that twice as fast and twice as slow are equally far from 1. */
export function ratioScale(
  ratios: readonly Pick<Ratio, "low" | "high">[],
): Plot.ScaleOptions & { readonly ticks: number[] } {
  const least = Math.min(1 / 1.01, ...ratios.map(({ low }) => low));
  const most = Math.max(1.01, ...ratios.map(({ high }) => high));
  const spans = LADDERS.flatMap((ladder) => {
    const [first, last] = [
      ladder.findLastIndex((at) => at <= least),
      ladder.findIndex((at) => at >= most),
    ];
    return first === -1 || last === -1 ? [] : [ladder.slice(first, last + 1)];
  });
  const ticks = spans.find(({ length }) => length <= MAX_TICKS) ?? [
    10 ** Math.floor(Math.log10(least)),
    1,
    10 ** Math.ceil(Math.log10(most)),
  ];
  return { type: "log", domain: [ticks[0], ticks.at(-1)], ticks };
}

/** The label of a tick. It is given as text, since a log scale would leave some of its formatted ticks blank. */
export function tickText(value: number): string {
  return value.toLocaleString("en-US", { maximumSignificantDigits: 4 });
}
