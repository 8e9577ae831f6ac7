// Each finding of the paper, beside the condition under which every published run and the sources bear it out.
// If new data fails a line, rewrite the sentence in site/paper/paper.md and its condition together.

import { expect, it } from "vitest";
import { medianLimit } from "../../../bench/report/figures/scale.ts";
import { readReferenceRun } from "../../../bench/report/reference-run.ts";
import { gatherPageData } from "../../../site/page-data.ts";
import { filePairs } from "../../../site/paper/code.ts";
import { Facts, ROWS } from "../../../site/paper/facts.ts";
import { PAPER_SOURCE } from "../../../site/paper/paper.ts";
import { checkClaims, eitherLeads, type FigureOf } from "../../bench/claims.ts";

const pageData = await gatherPageData(readReferenceRun());
const facts = new Facts(pageData);

type Pair = readonly [string, string];
const GO: Pair = ["go", "go-mutex"];
const TS: Pair = ["csp", "threads"];
const PYTHON: Pair = ["python-queue", "python"];
const STYLES: readonly Pair[] = [GO, TS, PYTHON];
const LOCKS: Pair = ["go-mutex", "python"];
const LANGUAGES: readonly Pair[] = [["go", "python-queue"], LOCKS];
const ETCD: Pair = ["csp", "etcd-raft"];
const DEFAULTS = "raft/commit-throughput-defaults";
const [LESS, MORE, ANY] = [0.97, 1.03, Number.POSITIVE_INFINITY];

/** Returns functions that read one run. Code metrics are the same in all of them. */
function readersOf(figure: FigureOf) {
  const value = (row: string, program: string) =>
    row in ROWS ? figure(ROWS[row] ?? "", program) : facts.value(row, program);
  const times = (row: string, [one, other]: Pair) => value(row, one) / value(row, other);
  return {
    value,
    times,
    each: (row: string, pairs: readonly Pair[]) => pairs.map((pair) => times(row, pair)),
    extra: (row: string, [one, other]: Pair) => 1e9 / value(row, one) - 1e9 / value(row, other),
    gap: (row: string) => Math.abs(1 - times(row, TS)),
  };
}

// Only the reference run has the details of a search.
const messages = (program: string) =>
  medianLimit(facts.program("clusters", program))?.messages ?? Number.NaN;
const matches = (file: string, pattern: RegExp) =>
  pageData.source(file).match(pattern)?.length ?? 0;
const largestShare = (side: "go" | "threads", all: string) =>
  Math.max(...filePairs(pageData).map((file) => file[side].cognitive)) /
  facts.value("complexity", all);

// biome-ignore format: one finding on each line
checkClaims(pageData.source(PAPER_SOURCE), (figure) => {
  const { value, times, each, extra, gap } = readersOf(figure);
  return [
    ["The two are about equally long", ["lines", "tokens"].map((metric) => times(metric, ["full-csp", "full-threads"])), 0.9, 1.1],
    ["the goroutines score somewhat lower on complexity", times("complexity", ["full-csp", "full-threads"]), 0.6, 0.9],
    ["Go commits five to seven times as much as Python", each("small", LANGUAGES), 5, 7],
    ["channels cost at most a quarter of the throughput", each("small", STYLES), 0.75, 1.05],
    ["the style can change the latency in Go as much as a move", times("small-latency", GO) / times("small-latency", ["csp", "go"]), 0.95, ANY],
    ["70 to 200 times as long to answer a lone client", TS.map((name) => value("deployed-latency", `${name}-tcp`) / value("full-latency", name)), 70, 200],
    ["Go is several times as fast as Python in either style", each("small", LANGUAGES), 3, 12],
    ["TypeScript lies between them", each("small", [["go", "csp"], ["csp", "python-queue"], ["go-mutex", "threads"], ["threads", "python"]]), MORE, ANY],
    ["Go is faster at both parts", times("small", ["go-rules", "python-rules"]), 2, ANY],
    ["concurrency accounts for most of Python's extra time", 1 - extra("small", ["go-rules", "python-rules"]) / extra("small", LOCKS), 0.5, 1],
    ["much of Go's lead is gone", times("small", ["go-os-threads", "go-mutex"]), 0, 0.5],
    ["Python recovers at most a small part of the gap", (times("small", ["python-asyncio", "python-queue"]) - 1) / (times("small", ["go", "python-queue"]) - 1), -0.1, 0.15],
    ["the lock is faster in Go and in Python", each("small", [GO, PYTHON]), 0.75, 0.99],
    ["Channels add at most a few microseconds to each commit", STYLES.map((pair) => extra("small", pair)), -1_000, 4_000],
    ["In Go and Python it waited longer with channels", each("small-latency", [GO, PYTHON]), MORE, ANY],
    ["in TypeScript the styles were about level", times("small-latency", TS), 0.93, 1.07],
    ["grows by far the most in Go", each("small-latency", STYLES.slice(1)).map((ratio) => (ratio - 1) / (times("small-latency", GO) - 1)), -0.5, 0.5],
    ["Part of Go's extra wait is the handoff", value("select-2", "go-1") / 1e6 / (value("small-latency", "go") - value("small-latency", "go-mutex")), 0.1, 1],
    ["with goroutines also pays a price", [times("unbatched", TS), times("full-1", TS)], 0, 0.93],
    ["faster by about an order of magnitude", value("full-256", "csp") / value("unbatched", "csp"), 5, 30],
    ["Batching closes most of the gap", gap("full-256") / gap("unbatched"), 0, 0.5],
    ["the cost should fade as the batches fill, and it does", gap("full-256") / gap("full-1"), 0, 0.6],
    ["look at the runtime and at batching before", TS.map((name) => value("full-256", name) / value("unbatched", name)), 3, ANY],
    ["the two also stay close [under other conditions]", [times("disk", TS), times("full-1ms", TS), times("51-nodes", TS), times("workers", ["csp-worker-threads", "threads-worker-threads"])], 0.85, 1.15],
    ["in Python the margin is small", times("small", PYTHON), 0.9, 1],
    ["both full Rafts are close to etcd's", [times("full-256", ETCD), times("tuned-gc", ETCD)], 0.6, 1.6],
    ["about 20% to 40% more CPU time", [16, 128].map((bytes) => figure(`${DEFAULTS}-${bytes}`, "etcd-raft") / figure(`${DEFAULTS}-${bytes}`, "csp-event-loop-sharing")), 1.15, 1.45, "mean"],
    ["about twice as much as etcd at 16 bytes", figure(`${DEFAULTS}-16`, "etcd-raft") / figure(`${DEFAULTS}-16`, "csp"), 1.75, 2.25, "mean"],
    ["At 128 bytes they need about four times as much", figure(`${DEFAULTS}-128`, "etcd-raft") / figure(`${DEFAULTS}-128`, "csp"), 3.5, 4.5, "mean"],
    ["etcd also needs far less memory", times("memory", ETCD), 3, ANY],
    ["all six programs come close to that limit", STYLES.flat().map((name) => value("small-5ms", name)), 1_200, 1_600],
    ["both the style and the language almost stop mattering", each("small-5ms", [...STYLES, ...LANGUAGES]), 0.8, 1.25],
    ["at most about a tenth faster", each("small-5ms", LANGUAGES), 1, 1.11],
    ["A network hides most of Go's lead", LANGUAGES.map((pair) => times("small-1ms", pair) / times("small", pair)), 0, 0.5],
    ["A second core does little for the small Raft", times("two-cores", ["go-2", "go"]), 0, 1.25],
    ["Python's lock version slows down", times("two-cores", ["python-2", "python"]), 0, LESS],
    ["it stays about as fast as on one core", times("two-cores", ["free-python-2", "free-python"]), 0.9, 1.11],
    ["The second core does help with work that divides: on average", each("primes", [["go", "go-2"], ["workers", "workers-2"]]), 1.3, ANY, "mean"],
    ["Go holds several times as many small clusters", each("clusters", LANGUAGES), 2.4, 12],
    ["the languages come out in the same order", each("clusters", [["go", "csp"], ["csp", "python-queue"], ["go-mutex", "threads"], ["threads", "python"]]), MORE, ANY],
    ["every program keeps more than half of the core busy", STYLES.flat().map((name) => medianLimit(facts.program("clusters", name))?.coreShare ?? 0), 0.5, ANY],
    ["it sends fewer messages per node", messages("go") / messages("go-mutex"), 0, 0.9],
    ["the difference between them is lost in the noise", times("deployed-latency", ["csp-tcp", "threads-tcp"]), 0.93, 1.07],
    ["their throughputs stay within a tenth", times("deployed", ["csp-tcp", "threads-tcp"]), 1 / 1.1, 1.1],
    ["in the lock style Go holds more nodes than Python", times("nodes", LOCKS), MORE, ANY],
    ["the length of a program by less than a tenth", each("tokens", [GO, TS, ["full-csp", "full-threads"]]), 0.9, 1.1],
    ["about a tenth of each node's code", ["full-csp", "full-threads"].map((name) => 1 / (1 + times("lines", ["shared", name]))), 0.08, 0.13],
    ["the thread version spreads them more evenly", largestShare("threads", "full-threads") / largestShare("go", "full-csp"), 0, 0.7],
    ["the goroutines' lower total", times("complexity", ["full-csp", "full-threads"]), 0, LESS],
    ["about equally long? Roughly", times("tokens", LOCKS), 1, 1.2],
    ["more lines than Python, but only", times("lines", LOCKS) / times("tokens", LOCKS), MORE, ANY],
    ["Its complexity score is slightly higher", times("complexity", LOCKS), MORE, 1.15],
    ["grows to fifteen cases", matches("src/raft/csp/owner.ts", /^ +\w+: .*\b(recv|send)\(/gm), 15, 15],
    ["starts eight threads", matches("src/raft/threads/node.ts", /^ +this\.#startThread\(.*,$/gm), 8, 8],
    ["seven conditions", matches("src/raft/threads/monitor.ts", /new Condition/g), 7, 7],
  ];
});

it("“in the channel style either can lead”", () => {
  expect(pageData.source(PAPER_SOURCE)).toContain("in the channel style either can lead");
  expect(eitherLeads(ROWS["nodes"] ?? "", "go", "python-queue")).toBe(true);
});

it("“In TypeScript, either style can lead”", () => {
  expect(pageData.source(PAPER_SOURCE)).toContain("In TypeScript, either style can lead");
  expect(eitherLeads(ROWS["small"] ?? "", ...TS)).toBe(true);
});
