/** Builds the paper as a document from the material of one run. */

import type { ResultSet } from "../../src/measure/results.ts";
import { marked } from "../charts/draw.ts";
import { type Block, type Document, escaped, notice } from "../document/document.ts";
import type { Material } from "../material.ts";
import { appendix } from "./chapters/appendix.ts";
import { conclusion } from "./chapters/conclusion.ts";
import { againstEtcd } from "./chapters/etcd.ts";
import { implementation } from "./chapters/implementation.ts";
import { method, SOURCES } from "./chapters/method.ts";
import { motivation } from "./chapters/motivation.ts";
import { opening } from "./chapters/opening.ts";
import { parallel } from "./chapters/parallel.ts";
import { raft } from "./chapters/raft.ts";
import { results as resultsChapter } from "./chapters/results.ts";
import { Facts } from "./facts.ts";

const QUICK_MARK = "a quick run, which ranks nothing";

const QUICK_NOTICE = notice(
  "A quick run: every program ran once on a small input, to check its answer. Do not compare or quote its figures.",
);

/** `figuresPage` is the address of a page with the tables of the run, which the paper then leaves out. */
export function paperOf(material: Material, figuresPage?: string): Document {
  const { results } = material;
  const facts = new Facts(material);
  return {
    title: "Go or Python, goroutines or threads?",
    byline: escaped(
      `Measured on ${results.startedAt.slice(0, 10)}, on ${results.machine.cores} cores of ${results.machine.cpu}, with Node ${results.versions["Node"] ?? "?"}.`,
    ),
    blocks: markedIn(results, [
      ...(results.effort === "quick" ? [QUICK_NOTICE] : []),
      ...opening(material, facts),
      ...motivation(),
      ...raft(material),
      ...parallel(material),
      ...implementation(material),
      ...resultsChapter(material, facts, notices(results)),
      ...conclusion(material, facts),
      ...method(results, figuresPage),
      ...(figuresPage === undefined ? [...appendix(facts), ...againstEtcd(facts)] : []),
      ...SOURCES,
    ]),
  };
}

/** Marks each chart of a quick run, so that a copy of the chart says so too. */
function markedIn({ effort }: ResultSet, blocks: readonly Block[]): readonly Block[] {
  if (effort !== "quick") return blocks;
  return blocks.map(markedBlock);
}

function markedBlock(block: Block): Block {
  switch (block.kind) {
    case "charts":
      return { ...block, charts: block.charts.map((chart) => marked(chart, QUICK_MARK)) };
    case "folded":
      return { ...block, blocks: block.blocks.map(markedBlock) };
    case "clusters":
      return { ...block, instead: block.instead.map(markedBlock) };
    default:
      return block;
  }
}

/** Warnings about the run, shown before its figures. */
function notices({ ended, suites, notices: said }: ResultSet): readonly Block[] {
  const failed = suites.flatMap(({ rows }) =>
    rows.flatMap(({ subjects }) => subjects.filter(({ outcome }) => outcome.kind === "failed")),
  ).length;
  return [
    ...said.map((sentence) => notice(escaped(sentence))),
    ...(ended === "early"
      ? [notice("The run was ended early. The results that it did not reach are missing.")]
      : []),
    ...(failed > 0
      ? [
          notice(
            `${failed === 1 ? "One measurement" : `${failed} measurements`} failed: see "How it was measured".`,
          ),
        ]
      : []),
  ];
}
