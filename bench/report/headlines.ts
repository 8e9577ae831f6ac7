/** The summary of `npm start`: the two Rafts, the paper's finding, and one line about channels. */

import type { Run } from "../../src/tools/benchmark/results.ts";
import { languagesOrPublished } from "./headlines/missing-language.ts";
import {
  channelsInWords,
  coresInWords,
  fullRaftsInBrief,
  stylesInWords,
} from "./headlines/sentences.ts";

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
