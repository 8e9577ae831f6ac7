/** The summary of `npm start`: the two Rafts, the paper's answer, and one line about channels. */

import type { Run } from "../../src/tools/benchmark/results.ts";
import { coresInWords, decided, fullRaftsInBrief, stylesInWords } from "./headlines/answer.ts";
import { languagesOrPublished } from "./headlines/missing-language.ts";
import { relation } from "./headlines/phrasing.ts";

/** Returns a sentence or two for each main question that the run has an answer to. */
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
  const findings = (
    [
      ["go-1", "Go"],
      ["ts-chan-unsafe", "ts-chan"],
    ] as const
  ).flatMap(([other, title]) => {
    const answer = decided(suites, "channels/ping-pong", "ours-async", other);
    return answer === undefined ? [] : `${relation(answer.ratio)} ${title}`;
  });
  return findings.length === 0 ? "" : `Async ping-pong runs at ${findings.join(" and ")}.`;
}
