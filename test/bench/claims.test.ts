// The hand-written sentences of the results, each with the bounds that every published run, or their mean, must keep.
// If a new run fails a line, rewrite the sentence and its bounds together. Never drop the run.

import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { rowIn } from "../../bench/report/figures/lookup.ts";
import type { Trial } from "../../bench/report/figures/scale.ts";
import { readPublished } from "../../bench/report/published-runs.ts";
import { readReferenceRun } from "../../bench/report/reference-run.ts";
import { JITTER, LIMIT_MS } from "../../bench/suites/elections/conditions.ts";
import { JSON_COMMAND_BYTES } from "../../bench/suites/raft/json-commands.ts";
import { findLimit } from "../../bench/suites/small-raft/scale/search.ts";
import { floorOf } from "../../src/tools/benchmark/report/comparisons.ts";
import { typical } from "../../src/tools/benchmark/statistics.ts";
import { RULES } from "../../src/tools/benchmark/verdicts.ts";
import { ROOT, readText } from "../../src/tools/root.ts";
import { type Claim, checkClaims, eitherLeads, type FigureOf, inEveryRun } from "./claims.ts";

const ANY = Number.POSITIVE_INFINITY;
const FULL = "raft/commit-throughput";
const SMALL = "small-raft/commit-throughput";
const RAFTS = ["csp", "threads"];
const LOADS = [10_000, 50_000];

/** Returns the first program's figure divided by the second's, in each of the rows. */
type Over = (one: string, other: string, ...rows: string[]) => number[];

function page(path: string, claims: (over: Over, figure: FigureOf) => readonly Claim[]) {
  describe(path, () => {
    checkClaims(readText(join(ROOT, path)), (figure) =>
      claims(
        (one, other, ...rows) => rows.map((row) => figure(row, one) / figure(row, other)),
        figure,
      ),
    );
  });
}

const { suites, versions } = readReferenceRun();
/** Only the reference run has the size of a bundle, which never varies, and a median that gets no ratio. */
const firstOverSecond = (row: string) => {
  const [ours, other] = rowIn(suites, row)?.programs ?? [];
  return Number(ours?.summary?.mean) / Number(other?.summary?.mean);
};

// biome-ignore format: one claim on each line
page("README.md", (over) => [
  ["csp-ts is the fastest at ping-pong", ["ts-chan-unsafe", "js-csp", "thi-ng-csp", "medium", "effect"].flatMap((name) => over(name, "csp-ts", "channels/ping-pong")), 1, ANY, "mean"],
  ["and medium at select", ["ts-chan-unsafe", "thi-ng-csp"].flatMap((name) => over(name, "medium", "channels/select-2")), 1, ANY],
  ["Go commits five to seven times as much as Python", [...over("go", "python-queue", SMALL), ...over("go-mutex", "python", SMALL)], 5, 7],
  ["channels cost at most a quarter of the throughput", [...over("go", "go-mutex", SMALL), ...over("csp", "threads", SMALL), ...over("python-queue", "python", SMALL)], 0.75, 1.05],
]);

// biome-ignore format: one claim on each line
page("docs/results.md", (over, figure) => [
  ["within 10% of each other in every run", [...over("csp", "threads", FULL), ...over("csp-worker-threads", "threads-worker-threads", `${FULL}-workers`), ...over("csp-tcp", "threads-tcp", `${FULL}-deployed`)], 1 / 1.1, 1.1],
  ["a lone client waits a fifth to a third longer", over("csp", "threads", "raft/commit-latency"), 1.19, 1.38],
  ["which is a few microseconds", figure("raft/commit-latency", "csp") - figure("raft/commit-latency", "threads"), 0.002, 0.006],
  ["over TCP and disk that difference is lost in the noise", over("csp-tcp", "threads-tcp", "raft/commit-latency-deployed"), 1 / 1.1, 1.1],
  ["much slower than on one event loop", RAFTS.map((name) => figure(FULL, name) / figure(`${FULL}-workers`, `${name}-worker-threads`)), 1.5, ANY],
  ["stay within about a tenth of each other", over("csp", "threads", ...["4096-clients", "7-nodes", "15-nodes", "51-nodes", "256-clients-delayed", "1-clients-delayed"].map((name) => `raft/throughput-${name}`), ...["128-bytes", "128-bytes-copied", "disk", "tuned-gc"].map((name) => `${FULL}-${name}`)), 0.88, 1.12],
  ["up to a fifth longer with 16 clients", over("threads", "csp", `${FULL}-few`), 1, 1.2],
  ["about a quarter longer", over("threads", "csp", `${FULL}-unbatched`), 1.2, 1.32, "mean"],
  ["costs both Rafts most of their throughput", RAFTS.flatMap((name) => [`${FULL}-unbatched`, `${FULL}-128-bytes-copied`, `${FULL}-disk`, "raft/throughput-256-clients-delayed"].map((row) => figure(row, name) / figure(FULL, name))), 0, 0.5],
  ["both Rafts slow down", RAFTS.map((name) => figure("raft/throughput-4096-clients", name) / figure(FULL, name)), 0, 0.97],
  ["The median stays below 0.2 ms", RAFTS.flatMap((name) => LOADS.map((rate) => figure(`load/commit-latency@rate=${rate}`, name))), 0, 0.2],
  ["The p99 is several milliseconds or more", RAFTS.flatMap((name) => LOADS.map((rate) => figure(`load/commit-latency-p99@rate=${rate}`, name))), 3, ANY],
]);

it.each(LOADS)("at %i/s, “either Raft can have the lower median or p99 latency”", (rate) => {
  expect(readText(join(ROOT, "docs/results.md"))).toContain(
    "Up to 50,000 commands per second, either Raft can have the lower median or p99 latency",
  );
  for (const row of ["commit-latency", "commit-latency-p99"])
    expect(eitherLeads(`load/${row}@rate=${rate}`, "csp", "threads"), row).toBe(true);
});

// biome-ignore format: one claim on each line
page("docs/results-other-rafts.md", (over, figure) => [
  ["it needed about 20%", over("etcd-raft", "csp-event-loop-sharing", `${FULL}-defaults-16`), 1.15, 1.25, "mean"],
  ["and 40% more in the same runs", over("etcd-raft", "csp-event-loop-sharing", `${FULL}-defaults-128`), 1.35, 1.45, "mean"],
  ["ours leads in some", Math.max(...inEveryRun((figure) => figure(FULL, "csp") / figure(FULL, "etcd-raft"))), 1.01, ANY],
  ["about twice as much CPU time as etcd's for commands of 16 bytes", over("etcd-raft", "csp", `${FULL}-defaults-16`), 1.75, 2.25, "mean"],
  ["about four times as much for 128 bytes", over("etcd-raft", "csp", `${FULL}-defaults-128`), 3.5, 4.5, "mean"],
  // A commit has four copies: one for the log, and one for each node's `apply`.
  ["which takes a microsecond or two", (1e6 / figure(`${FULL}-defaults-128`, "csp") - 1e6 / figure(`${FULL}-defaults-128`, "csp-event-loop-sharing")) / 4, 0.75, 2.5, "mean"],
  ["cost less than a fifth of the throughput", over("csp-tcp", "csp-tcp-sharing", `${FULL}-defaults-deployed`), 0.8, 1, "mean"],
  ["etcd's leads by up to 30%", over("etcd-raft", "csp", `${FULL}-tuned-gc`), 1, 1.3],
  ["A lone client then waits up to 50% longer", over("csp", "etcd-raft", "raft/commit-latency"), 1, 1.5],
  ["they are within 15% of each other", over("csp", "etcd-raft", "raft/throughput-4096-clients", "raft/throughput-4096-clients-tuned-gc"), 1 / 1.15, 1.15],
  ["about 1.8 times as much CPU time", over("etcd-raft", "csp", `${FULL}-128-bytes-plain`), 1.7, 1.9, "mean"],
  ["about ten times as much memory", over("csp", "etcd-raft", "raft/peak-memory"), 9, 11, "mean"],
  ["about a tenth longer for a write", over("etcd-server", "csp-processes", `${FULL}-processes-1`), 1.05, 1.15, "mean"],
  ["etcd takes about two to three times as long", over("csp-processes", "etcd-server", `${FULL}-processes-16`, `${FULL}-processes-256`), 1.7, 3.2],
  ["our downtime is close to the published one", Object.entries({ "150-175": 141, "150-200": 147, "150-300": 171 }).map(([timeout, ms]) => figure(`elections/downtime@timeout=${timeout}`, "no-pre-vote") / ms), 0.95, 1.05],
  ["vary by only 5 ms or less", Object.entries({ "150-151": 1_199, "150-155": 287 }).map(([timeout, ms]) => figure(`elections/downtime@timeout=${timeout}`, "no-pre-vote") / ms), 2, ANY],
]);

// biome-ignore format: one claim on each line
page("docs/results-languages.md", (over, figure) => [
  ["Python needs five to seven times as much CPU time", [...over("go", "python-queue", SMALL), ...over("go-mutex", "python", SMALL)], 5, 7],
  ["TypeScript up to about twice as much", [...over("go", "csp", SMALL), ...over("go-mutex", "threads", SMALL)], 1, 2.1],
  ["most of Go's lead disappears", over("go-mutex", "python", `${SMALL}-delay-1ms`, `${SMALL}-delay-5ms`), 0.9, 2],
  ["no program can exceed 1,600 commits per second", ["go", "go-mutex", "csp", "threads", "python-queue", "python"].map((name) => figure(`${SMALL}-delay-5ms`, name)), 0, 1_600],
  ["It loses most of its speed", over("go-os-threads", "go-mutex", SMALL), 0, 0.5],
  ["Python gains far less, if anything", over("python-asyncio", "python-queue", SMALL), 0.9, 1.7],
  ["speeds up the small Raft by at most a quarter in Go", over("go-2", "go", "small-raft/two-cores"), 1, 1.25],
  ["slows it down in Python", over("python-2", "python", "small-raft/two-cores"), 0, 0.97],
  ["speeds up counting primes by about a half", ["go", "free-python", "workers"].flatMap((name) => over(name, `${name}-2`, "cores/computation")), 1.35, 1.65, "mean"],
  ["from no gain to nearly double", ["go", "free-python", "workers"].flatMap((name) => over(name, `${name}-2`, "cores/computation")), 0.95, 2],
  ["except on a single event loop or under the GIL", ["event-loop", "python"].flatMap((name) => over(name, `${name}-2`, "cores/computation")), 0.8, 1.2],
  ["with a lock it holds far fewer", ["go-mutex", "threads"].flatMap((name) => over("python", name, "scale/one-cluster")), 0, 0.6],
  ["Go holds several times as many as Python", [...over("go", "python-queue", "scale/many-clusters"), ...over("go-mutex", "python", "scale/many-clusters")], 2.4, 12],
]);

it.each([
  ["go", "csp"],
  ["go-mutex", "threads"],
])("the sizes of one cluster overlap for %s and %s", (...names) => {
  const sizes = names.map((name) => inEveryRun((figure) => figure("scale/one-cluster", name)));
  expect(Math.max(...sizes.map((own) => Math.min(...own)))).toBeLessThanOrEqual(
    Math.min(...sizes.map((own) => Math.max(...own))),
  );
});

it("in one cluster with channels, “Python can hold more or fewer” nodes than Go", () => {
  expect(readText(join(ROOT, "docs/results-languages.md"))).toContain(
    "Python can hold more or fewer nodes than Go,",
  );
  expect(eitherLeads("scale/one-cluster", "python-queue", "go")).toBe(true);
});

// biome-ignore format: one claim on each line
page("docs/results-library.md", (over, figure) => [
  ["take at most about a third longer than Go in ping-pong and in a for-select loop", over("ours-async", "go-1", "channels/ping-pong", "channels/for-select-2", "channels/for-select-15"), 0.85, 1.36],
  ["over three times as long in a buffered stream", over("ours-async", "go-1", "channels/stream-128"), 3, 3.5],
  ["avoid that cost", over("ours-async", "ours-generator", "channels/stream-128"), 1.5, ANY],
  ["less than half of an async goroutine's memory", over("ours-generator", "ours-async", "channels/memory"), 0, 0.5],
  ["They take longer to start", over("ours-generator", "ours-async", "channels/spawn", "channels/spawn-100"), 1.1, ANY],
  ["fastest among the JavaScript libraries", ["ts-chan-unsafe", "thi-ng-csp", "medium"].flatMap((name) => over(name, "ours-async", "channels/select-2")), 1.2, ANY],
  ["Go takes several times as long to start many goroutines", over("go-1", "ours-async", "channels/spawn"), 2.8, 9.5],
  ["Most of that gap closes", over("go-1", "ours-async", "channels/spawn-100").map((each) => (each - 1) / (Number(over("go-1", "ours-async", "channels/spawn")[0]) - 1)), 0, 0.25],
  ["is faster than p-limit and p-queue", [...over("p-limit", "ours", "everyday/limit"), ...over("p-queue", "ours", "everyday/priorities")], 1.2, ANY],
  ["`map` and `retry` take nearly twice as long", [...over("ours", "p-map", "everyday/map-small", "everyday/map-source"), ...over("ours", "p-retry", "everyday/retry", "everyday/retry-context")], 1.65, 2, "mean"],
  ["`map` takes about three times as long", over("ours", "p-map", "everyday/map-signals"), 2.7, 3.3, "mean"],
  ["`retry` still nearly twice as long", over("ours", "p-retry", "everyday/retry-signals"), 1.65, 2, "mean"],
  ["a few microseconds for each call", [(figure("everyday/map-signals", "ours") - figure("everyday/map-signals", "p-map")) / 4, figure("everyday/retry-signals", "ours") - figure("everyday/retry-signals", "p-retry")], 2_000, 7_000, "mean"],
  ["a batch of jobs takes about as long", over("ours-pool", "piscina-pool", "everyday/jobs-long", "everyday/jobs-short"), 1 / 1.15, 1.15],
  ["occasional calls and for buffers, whether copied or transferred", [...over("ours-sparse", "piscina-sparse", "everyday/sparse-calls", "everyday/sparse-calls-warm"), ...over("ours-worker", "piscina-worker", "everyday/echo-bytes", "everyday/echo-transfer")], 1.2, ANY],
  ["faster for small calls in quick succession, for records and for text that is not all ASCII", over("piscina-worker", "ours-worker", "everyday/small-calls", "everyday/echo-records", "everyday/echo-text"), 1.2, ANY],
  ["For ASCII, the two are close", over("piscina-worker", "ours-worker", "everyday/echo-ascii"), 1 / 1.2, 1.2],
  ["takes about as long with either", over("ours-async", "piscina", "parallel/split-sum"), 1 / 1.15, 1.15],
  ["is faster than p-map over piscina", over("piscina", "ours-async", "parallel/map-context"), 1.2, ANY],
  ["about a quarter less CPU time than with plain piscina", over("goroutine-kit", "piscina", "weight/map-parallel"), 0.7, 0.8, "mean"],
  ["about twice as much as with piscina and hand-made chunks", over("goroutine-kit", "piscina-chunks", "weight/map-parallel"), 1.75, 2.25, "mean"],
  ["A short run loses to both", ["piscina", "piscina-chunks"].flatMap((name) => over("goroutine-kit", name, "weight/short-map-parallel")), 1.03, ANY],
  ["loses too, by 10% to 15% of wall time", ["piscina", "piscina-chunks"].flatMap((name) => over("goroutine-kit", name, "weight/skewed")), 1.095, 1.155, "mean"],
  ["With `map`, each job adds about 0.1 ms", (figure("weight/tool", "goroutine-kit") - figure("weight/short-tool", "goroutine-kit")) / (40_000 - 4_000), 0.05, 0.15],
  ["faster than a `MessagePort`", over("message-port", "ours-async", "parallel/stream-128-object"), 1.2, ANY],
  ["far more slowly than Go", over("ours-async", "go-free", "parallel/stream-128-object"), 3, ANY],
  ["Their median latency is lower", firstOverSecond("raft/ports-latency"), 0, 1 / 1.2],
  ["a higher p99 than `MessagePort`s", over("csp-worker-threads", "csp-ports", "raft/ports-p99"), 1.03, ANY],
  ["commit less in the same CPU time", over("csp-worker-threads", "csp-ports", "raft/ports-cpu"), 0, 0.97],
  ["about as fast as our goroutines", over("ours-thread", "ours-async", "threading/queue"), 1 / 1.15, 1.15],
  ["start much faster than Python's", over("python", "ours-thread", "threading/start"), 3, ANY],
  ["our package is the slowest to load", ["ts-chan", "p-limit", "piscina"].flatMap((name) => over("goroutine-kit", name, "weight/import")), 1.03, ANY],
  ["piscina comes close", over("goroutine-kit", "piscina", "weight/import"), 1, 1.2],
  ["Our bundles are the largest", ["bundle-select", "bundle-go", "bundle-generators", "bundle-limit", "bundle-map", "download-worker"].map((row) => firstOverSecond(`weight/${row}`)), 1, ANY],
]);

// biome-ignore format: one claim on each line
page("docs/raft-reference.md", (_over, figure) => [
  ["take most of the CPU time", RAFTS.map((name) => figure(`${FULL}-128-bytes-copied`, name) / figure(`${FULL}-128-bytes`, name)), 0, 0.5],
]);

it("the spread of the runs is as the results describe it", () => {
  const text = readText(join(ROOT, "docs/results.md"));
  const runs = readPublished().history.filter(
    ({ release }) => release === versions["goroutine-kit"],
  );
  const starts = runs.map(({ startedAt }) => Date.parse(startedAt));
  expect(Math.max(...starts) - Math.min(...starts)).toBeLessThan(24 * 3_600_000);
  const spreads = runs.flatMap(({ figures }) =>
    Object.entries(figures).flatMap(([row, own]) =>
      Object.keys(own).map((name) => {
        const values = inEveryRun((figure) => figure(row, name));
        return values.length > 0 ? Math.max(...values) / Math.min(...values) : 1;
      }),
    ),
  );
  expect(Math.round(Math.max(...spreads))).toBe(9);
  expect(text).toContain(
    "within a day, and a figure varied between them by up to a factor of nine",
  );

  const ms = inEveryRun((figure) => figure("raft/commit-latency-workers", "csp-worker-threads"));
  const [without, all] = [ms.toSorted((a, b) => a - b).slice(0, -1), ms].map((own) =>
    Math.round(1_000 * typical(own)),
  );
  expect(text).toContain(`latency on workers from ${without} to ${all} µs`);
});

it.each(LOADS)("at %i/s, the floor of the p99 “was over half as high”", (rate) => {
  expect(readText(join(ROOT, "docs/results.md"))).toContain("*floor* was over half as high");
  const { programs = [] } = rowIn(suites, `load/commit-latency-p99@rate=${rate}`) ?? {};
  const shares = programs.map((program) => floorOf(programs) / Number(program.summary?.mean));
  expect(shares.map((share) => share > 0.5)).toEqual([true, true]);
});

/** Returns the number in the reference run's description of a row. */
const settingOf = (id: string, pattern: RegExp) => {
  const { operation, note } = rowIn(suites, id) ?? {};
  return pattern.exec(`${operation} ${note}`)?.[0];
};
const SEMI_SPACE = `a ${settingOf(`${FULL}-tuned-gc`, /\d+ MB/)} semi-space`;
const { failed } = await findLimit(
  { least: 3, first: 100, most: 400 },
  async (size) => (size > 100 ? { failedPhase: "election" } : {}) as Trial,
);

// biome-ignore format: one setting on each line
it.each([
  ["results", `JSON commands of about ${JSON_COMMAND_BYTES} bytes`],
  ["results", `up to ${readText(join(ROOT, "src/raft/csp/owner.ts")).match(/^ +\w+: .*\b(recv|send)\(/gm)?.length} cases`],
  ["results", SEMI_SPACE],
  ["results", RULES.library.replace(/.* lead of (.*) of /, "led in every run by $1 by ")],
  ["results-languages", `moves in steps of ${Number(failed?.size) - 100}%`],
  ["results-other-rafts", `\`${settingOf(`${FULL}-tuned-gc`, /GOGC=\d+/)}\` and Node with ${SEMI_SPACE}`],
  ["results-other-rafts", `from ${settingOf(`${FULL}-128-bytes-plain`, /\d+ kB/)} buffers`],
  ["results-other-rafts", `etcd's server, version ${versions["etcd"]}.`],
  ["results-other-rafts", `A trial stops after ${LIMIT_MS / 1_000} seconds`],
  ["results-other-rafts", `varies the other times by ${100 * JITTER}%`],
  ["results-library", `of ${settingOf("parallel/split-sum", /[\d,]+ numbers/)}`],
  ["results-library", `With ${settingOf("everyday/limit", /[\d,]+ calls/)} queued`],
  ["results-library", `hashes ${settingOf("parallel/map-context", /\d+ KiB/)}`],
])("%s.md states the setting “%s”", (name, quote) => {
  const text = readText(join(ROOT, `docs/${name}.md`)).replaceAll(/\s+/g, " ");
  expect(text.includes(quote)).toBe(true);
});
