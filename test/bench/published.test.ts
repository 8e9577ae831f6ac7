// The pages that publish the reference run: their tables, and the conclusions written beside them.

import { readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { REFERENCE } from "../../bench/presets.ts";
import { objectionsTo } from "../../bench/report/pool.ts";
import { README_SECTIONS } from "../../bench/report/readme.ts";
import { readReferenceRun } from "../../bench/report/reference-run.ts";
import { RESULTS_SECTIONS } from "../../bench/report/results.ts";
import { pairTable, withSections } from "../../bench/report/tables.ts";
import { ECHOES } from "../../bench/suites/everyday/workload.ts";
import { rowIn } from "../../src/tools/benchmark/report/comparisons.ts";
import { ROOT, readText } from "../../src/tools/root.ts";
import { resultsOf } from "../tools/benchmark/results.ts";

const read = (path: string) => readText(join(ROOT, path));
const reference = readReferenceRun();
const against = (ours: readonly number[], go: number) => ({ "ours-generator": ours, "go-1": [go] });

it.each([
  ["README.md", README_SECTIONS],
  ["docs/results.md", RESULTS_SECTIONS],
])("%s shows the reference run, and lacks no figure", (path, sections) => {
  expect(read(path)).toBe(withSections(read(path), sections, reference));
  expect(read(path)).not.toMatch(/not measured|NaN|undefined|reference -->\s*<!-- end/);
});

it("a published ratio can be recomputed from the figures beside it", () => {
  const lines = [
    ...read("docs/results.md")
      .replace(/[*,]/g, "")
      .matchAll(/\| (\d+)\/s \| (\d+)\/s \| (\d\.\d\d)x/g),
  ];
  expect(lines.length).toBeGreaterThan(15);
  for (const [line, one, other, ratio] of lines)
    expect(Math.abs(Number(one) / Number(other) - Number(ratio)), line).toBeLessThan(
      0.005 + 0.01 * Number(ratio),
    );
});

it("the reference run is complete, and has every row of its preset", () => {
  const rows = Object.entries(REFERENCE).flatMap(([suite, own]) =>
    Object.keys(own).map((row) => `${suite}/${row}`),
  );
  expect(rows).toContain("raft/commit-throughput-deployed");
  // These rows were added after 0.9.0. A run from any later commit must have them.
  const added = reference.commit?.startsWith("fd920037")
    ? ["small-calls", "jobs-short", "jobs-long"]
    : [];
  expect(objectionsTo(reference, rows, ["elections", "scale"])).toEqual(
    added.map((row) => `everyday/${row} is missing`),
  );
});

it("a figure is bold only if the ratio beside it is a win by more than 3%", () => {
  const lines = read("docs/results.md").match(/^\|.*\| (0\.9|1\.0)\dx \(.*$/gm) ?? [];
  const isBold = (low: number, ratio: number, high: number) =>
    (ratio < 0.97 && high <= 1) || (ratio > 1.03 && low >= 1);
  expect(lines.length).toBeGreaterThan(5);
  for (const line of lines) {
    const [ratio = 0, low = 0, high = 0] = (/([\d.]+)x \(([\d.]+) to ([\d.]+)/.exec(line) ?? [])
      .slice(1)
      .map(Number);
    if (line.includes("**")) expect(isBold(low, ratio, high), line).toBe(true);
    if (ratio >= 0.97 && ratio <= 1.03) expect(line).not.toContain("**");
  }
});

describe("the paper in docs", () => {
  const paper = read("docs/paper.md");
  const chartsIn = (page: string) =>
    [...page.matchAll(/\]\(charts\/(.+?)\)/g)].map(([, name]) => name);

  it("leaves the charts of the library to the page of figures", () => {
    const [own, others] = [chartsIn(paper), chartsIn(read("docs/results.md"))];
    expect(own.filter((name) => /^(channels|parallel|weight)-/.test(name ?? ""))).toEqual([]);
    expect(new Set([...own, ...others])).toEqual(new Set(readdirSync(join(ROOT, "docs/charts"))));
  });

  it("has charts whose text keeps its size on a phone", () => {
    for (const name of readdirSync(join(ROOT, "docs/charts")))
      expect(read(`docs/charts/${name}`), name).toMatch(/^<svg[^>]* viewBox="0 0 340 /);
  });
});

describe("a page of results", () => {
  it("shows a loss like a win, and no winner in a tie or without a rival", async () => {
    const found = {
      "a/won": against([10], 20),
      "a/lost": against([40], 10),
      "a/close": against([99], 100),
      "a/alone": { "ours-generator": [7] },
    };
    const lines = Object.keys(found).map((id) => [id, id, "ours-generator", "go-1"] as const);
    expect(
      pairTable(await resultsOf(found), ["", "", ""], lines)
        .replaceAll("\u00a0", " ")
        .split("\n")
        .slice(2),
    ).toEqual([
      "| A/won (wall time) | **10 ns** | 20 ns |",
      "| A/lost (wall time) | 40 ns | **10 ns** |",
      "| A/close (wall time) | 99 ns | 100 ns |",
      "| A/alone (wall time) | 7 ns | not measured |",
    ]);
  });

  it("keeps its text and replaces its figures", () => {
    const page = (text: string) =>
      `# Text\n<!-- a: written by npm run reference -->\n\n${text}\n\n<!-- end of a -->\nMore\n`;
    expect(withSections(page("old").replaceAll("\n", "\r\n"), { a: () => "new" }, reference)).toBe(
      page("new"),
    );
    expect(() => withSections(page("old"), { b: () => "" }, reference)).toThrow("lacks <!-- b:");
  });

  it("takes no run that is incomplete or has a failure", async () => {
    const sound = await resultsOf({ "channels/a": against([1], 2) });
    expect(objectionsTo(sound, ["channels/a"])).toEqual([]);
    expect(objectionsTo({ ...sound, ended: "early" }, ["raft/b"])).toEqual([
      "it ended early",
      "raft/b is missing",
    ]);
    const failed = await resultsOf({ "channels/a": { ours: { kind: "failed", reason: "wrong" } } });
    expect(objectionsTo(failed, [])).toEqual(["channels/a has a failure or fewer than 3 rounds"]);
  });
});

const value = (id: string, name: string) =>
  rowIn(reference.suites, id)?.subjects.find((each) => each.name === name)?.summary?.mean ??
  Number.NaN;
/** The figure of one program divided by that of another, in each of these rows. */
const over = (one: string, other: string, ...ids: string[]) =>
  ids.map((id) => value(id, one) / value(id, other));
const [CSP, THREADS, FULL, SMALL] = [
  "csp-event-loop",
  "threads-event-loop",
  "raft/commit-throughput",
  "small-raft/commit-throughput",
];
const downtime = (range: string, paperMs: number) =>
  value(`elections/downtime@timeout=${range}`, "no-pre-vote") / paperMs;
const ANY = Number.POSITIVE_INFINITY;

// biome-ignore format: one conclusion on each line
const CONCLUSIONS: readonly (readonly [quote: string, values: number[], min: number, max: number])[] = [
  ["On this machine, the threads are faster with few clients", over(CSP, THREADS, "raft/throughput-1-clients", `${FULL}-few`), 0, 0.97],
  ["the gap narrows as more commands share a batch", over(CSP, THREADS, FULL), 0.92, 1.08],
  ["costs both Rafts most of their throughput", [CSP, THREADS].flatMap((name) => [`${FULL}-unbatched`, `${FULL}-disk`, "raft/throughput-256-clients-delayed"].map((id) => value(id, name) / value(FULL, name))), 0, 0.5],
  ["well under a millisecond", [CSP, THREADS].flatMap((name) => [10_000, 50_000, 200_000].map((rate) => value(`load/commit-latency@rate=${rate}`, name))), 0, 0.5],
  ["etcd's raft is faster at every load, though within the same class", over(CSP, "etcd-raft", FULL, `${FULL}-few`, "raft/throughput-1-clients", "raft/throughput-4096-clients", `${FULL}-tuned-gc`), 0.75, 0.97],
  ["our threads are ahead of both", over(THREADS, "etcd-raft", "raft/throughput-1-clients"), 1.03, ANY],
  ["both Rafts slow down", [CSP, THREADS].map((name) => value("raft/throughput-4096-clients", name) / value(FULL, name)), 0, 0.97],
  ["Batching, a disk or a network nearly closes that gap", over(CSP, THREADS, FULL, `${FULL}-disk`, "raft/throughput-1-clients-delayed"), 0.95, 1.05],
  ["Go runs the same Raft several times as fast as Python", [...over("go", "python-queue", SMALL), ...over("go-mutex", "python", SMALL)], 3, 12],
  ["by a wide margin when each command is allocated", over(CSP, "etcd-raft", `${FULL}-128-bytes-plain`), 0, 0.8],
  ["etcd is faster with one client", over("csp-processes", "etcd-server", `${FULL}-processes-1`), 0, 0.97],
  ["about ten times as much memory", over(CSP, "etcd-raft", "raft/peak-memory"), 8, 12],
  ["Ours is faster with many clients", over("csp-processes", "etcd-server", `${FULL}-processes-16`, `${FULL}-processes-256`), 1.03, ANY],
  ["our downtime is close to the published one", [downtime("150-175", 141), downtime("150-200", 147), downtime("150-300", 171)], 0.95, 1.05],
  ["vary by only 5 ms or less", [downtime("150-151", 1_199), downtime("150-155", 287)], 2, ANY],
  ["faster than channels in every language", [...over("go", "go-mutex", SMALL), ...over("csp", "threads", SMALL), ...over("python-queue", "python", SMALL)], 0, 0.97],
  ["most of that lead disappears", over("go-mutex", "python", `${SMALL}-delay-1ms`, `${SMALL}-delay-5ms`), 0.9, 2],
  ["pass values about as fast as Go's", over("ours-async", "go-1", "channels/ping-pong", "channels/select-2", "channels/for-select-2", "channels/for-select-15"), 0.75, 1.25],
  ["fall far behind only on a buffered stream", over("ours-async", "go-1", "channels/stream-128"), 2, ANY],
  ["mostly disappears when it can reuse them", over("go-1", "ours-async", "channels/spawn-100"), 0, 1.5],
  ["at low rates the threads answer sooner", over(CSP, THREADS, ...[10_000, 50_000].map((rate) => `load/commit-latency@rate=${rate}`)), 1.03, ANY],
  ["which helps most in a stream, and need far less memory", over("ours-generator", "ours-async", "channels/stream-128", "channels/memory"), 0, 0.7],
  ["fastest among the JavaScript libraries", ["ts-chan-unsafe", "thi-ng-csp", "medium"].flatMap((name) => over("ours-async", name, "channels/select-2")), 0, 0.97],
  ["faster than a `MessagePort`", over("ours-async", "message-port", "parallel/stream-128-object"), 0, 0.97],
  ["far more slowly than Go", over("ours-async", "go-free", "parallel/stream-128-object"), 3, ANY],
  ["about as fast as our goroutines", over("ours-thread", "ours-async", "threading/queue"), 0.85, 1.15],
  ["start much faster than Python's", over("ours-thread", "python", "threading/start"), 0, 0.33],
  ["p-map and p-retry beat us", [...over("ours", "p-map", "everyday/map-small", "everyday/map-source"), ...over("ours", "p-retry", "everyday/retry")], 1.03, ANY],
  ["piscina in most tests", [...over("ours-worker", "piscina-worker", ...Object.keys(ECHOES).map((name) => `everyday/${name}`)), ...over("ours-sparse", "piscina-sparse", "everyday/sparse-calls-warm")], 1.03, ANY],
  ["somewhat faster than p-limit", over("ours", "p-limit", "everyday/limit"), 0.67, 0.97],
  ["close to p-queue", over("ours", "p-queue", "everyday/priorities"), 0.75, 1.25],
  ["our generators beat Effection", over("ours", "effection", "everyday/ping-pong"), 0, 0.8],
  ["Our bundles are the largest", [...over("goroutine-kit", "ts-chan", "weight/bundle-select"), ...over("goroutine-kit", "effection", "weight/bundle-generators"), ...over("goroutine-kit", "p-limit", "weight/bundle-limit")], 1, ANY],
];

it.each(CONCLUSIONS)("the reference run bears out “%s”", (quote, values, min, max) => {
  expect(read("docs/results.md").replaceAll("\n", " ").includes(quote), "the page says so").toBe(
    true,
  );
  expect(values.filter((each) => !(each >= min && each <= max))).toEqual([]);
});
