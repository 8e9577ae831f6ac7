/** The chapter of results: the code, then the speed of the small Raft and of the full one. */

import { type Block, heading, paragraph } from "../../document/document.ts";
import type { Material } from "../../material.ts";
import type { Facts } from "../facts.ts";
import { codeResults } from "./results-code.ts";
import { fullRaftResults } from "./results-full-raft.ts";
import { scaleResults } from "./results-scale.ts";
import { smallRaftResults } from "./results-small-raft.ts";
import { timingResults } from "./results-timing.ts";

/** `notices` are warnings about the run, shown before its figures. */
export function results(
  material: Material,
  facts: Facts,
  notices: readonly Block[],
): readonly Block[] {
  const speed = [
    ...smallRaftResults(material.results, facts),
    ...fullRaftResults(material.results, facts),
  ];
  return [
    heading(2, "Results"),
    ...notices,
    ...(speed.length === 0 ? [] : [READING]),
    ...codeResults(material, facts),
    ...scaleResults(material.results),
    ...speed,
    // A quick run marks every chart as meaningless, which the published ones are not.
    ...(material.results.effort === "quick" ? [] : timingResults(material.results)),
  ];
}

const READING = paragraph(
  "In a chart of ratios, a bar is the [confidence interval](#how-it-was-measured). A program wins if the whole bar is on its side of 1.",
);
