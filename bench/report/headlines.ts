/** The summary of `npm start`: the two Rafts, the paper's finding, and one line about channels. */

import type { Run } from "../../src/tools/benchmark/results.ts";
import { languagesOrPublished } from "./headlines/missing-language.ts";
import { relation } from "./headlines/phrasing.ts";
import { coresInWords, decided, fullRaftsInBrief, stylesInWords } from "./headlines/sentences.ts";

/** Returns a sentence or two for each main question that the run has measured. */
export function headlinesOf(run: Run): readonly string[] {
  return [
    fullRaftsInBrief(run),
    ...languagesOrPublished(run),
    stylesInWords(run),
    coresInWords(run),
    channelsInWords(run),
  ].filter((sentence) => sentence !== "");
}

function channelsInWords({ suites }: Run): string {
  const rivals = Object.entries({ "go-1": "Go", "ts-chan-unsafe": "ts-chan" });
  const findings = rivals.flatMap(([other, title]) => {
    const comparison = decided(suites, "channels/ping-pong", "ours-async", other);
    return comparison === undefined ? [] : `${relation(comparison.ratio)} ${title}`;
  });
  return findings.length === 0 ? "" : `Async ping-pong runs at ${findings.join(" and ")}.`;
}
