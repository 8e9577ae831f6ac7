/** The paper as a document: as it is published, and with a reader's own run beside the published one. */

import { type Document, escaped, notice } from "../../bench/report/document/document.ts";
import { readReferenceRun } from "../../bench/report/reference-run.ts";
import type { ResultSet } from "../../src/tools/benchmark/results.ts";
import type { Material } from "../material.ts";
import { appendix } from "./appendix.ts";
import { Facts } from "./facts.ts";
import { warningsAbout } from "./run-details.ts";
import { blocksOf, type Runs } from "./source.ts";

export const PAPER_SOURCE = "site/paper/paper.md";

const TWO_RUNS = notice(
  "The text describes the published run. Your results are in the tables and charts marked “Your run”, and in " +
    "[the appendix](#appendix-your-run). Listings and code metrics come from your clone.",
);

/** The published paper, whose text describes the results in `material`. */
export function paperOf(material: Material): Document {
  return {
    ...textOf({ published: new Facts(material) }),
    byline: `Measured on ${origin(material.results)}.`,
  };
}

/** The paper that `npm start` writes. The results in `material` are the reader's. */
export function paperWithOwnRun(material: Material): Document {
  const { results } = material;
  const reference = readReferenceRun();
  // The figures of a quick run must not be compared with anything.
  const comparable = results.effort === "quick" ? { ...results, suites: [] } : results;
  const { title, blocks } = textOf({
    published: new Facts({ ...material, results: reference }),
    own: new Facts({ ...material, results: comparable }),
  });
  return {
    title,
    byline: `Published run: ${origin(reference)}. Your run: ${origin(results)}.`,
    blocks: [...warningsAbout(results), TWO_RUNS, ...blocks, ...appendix(results)],
  };
}

function textOf(runs: Runs): Omit<Document, "byline"> {
  const [title = "", ...lines] = runs.published.material.source(PAPER_SOURCE).split("\n");
  return { title: title.replace("# ", ""), blocks: blocksOf(lines.join("\n"), runs) };
}

function origin({ startedAt, machine: { cores, cpu } }: ResultSet): string {
  return escaped(
    `${startedAt.slice(0, 10)}, on ${cores} ${cores === 1 ? "core" : "cores"} of ${cpu}`,
  );
}
