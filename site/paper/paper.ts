/** The paper as a document: as it is published, and with a reader's own run beside the published one. */

import { type Document, escaped, notice } from "../../bench/report/document/document.ts";
import { withMeans } from "../../bench/report/means.ts";
import { readPublished } from "../../bench/report/published-runs.ts";
import type { ResultSet } from "../../src/tools/benchmark/results.ts";
import type { PageData } from "../page-data.ts";
import { appendix } from "./appendix.ts";
import { Facts } from "./facts.ts";
import { warningsAbout } from "./run-details.ts";
import { blocksOf, type Runs } from "./source.ts";

export const PAPER_SOURCE = "site/paper/paper.md";

const TWO_RUNS = notice(
  "The text describes the published run. Your results are in the tables and charts marked “Your run”, and in " +
    "[the appendix](#appendix-your-run). Listings and code metrics come from your clone.",
);

/** The published paper, whose text describes the results in `pageData`. */
export function paperOf(pageData: PageData): Document {
  return textOf({ published: new Facts(pageData) });
}

/** The paper that `npm start` writes. The results in `pageData` are the reader's. */
export function paperWithOwnRun(pageData: PageData): Document {
  const { results } = pageData;
  const reference = withMeans(readPublished());
  // The figures of a quick run must not be compared with anything.
  const comparable = results.runLength === "quick" ? { ...results, suites: [] } : results;
  const { title, blocks } = textOf({
    published: new Facts({ ...pageData, results: reference }),
    own: new Facts({ ...pageData, results: comparable }),
  });
  return {
    title,
    byline: `Published run: ${origin(reference)}. Your run: ${origin(results)}.`,
    blocks: [...warningsAbout(results), TWO_RUNS, ...blocks, ...appendix(new Facts(pageData))],
  };
}

function textOf(runs: Runs): Document {
  const [title = "", ...lines] = runs.published.pageData.source(PAPER_SOURCE).split("\n");
  return { title: title.replace("# ", ""), blocks: blocksOf(lines.join("\n"), runs) };
}

function origin({ startedAt, machine: { cores, cpu } }: ResultSet): string {
  return escaped(
    `${startedAt.slice(0, 10)}, on ${cores} ${cores === 1 ? "core" : "cores"} of ${cpu}`,
  );
}
