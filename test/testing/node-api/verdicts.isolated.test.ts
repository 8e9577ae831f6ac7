// Each clock, timer and asynchronous function of Node has a verdict, and behaves in a simulation as its verdict says.
// @module-tag slow-platform

import { readFileSync } from "node:fs";
import { setImmediate as turn } from "node:timers/promises";
import { afterAll, beforeEach, describe, expect, it } from "vitest";
import { sleep } from "../../../src/index.ts";
import { RealIOError, simulate } from "../../../src/testing/index.ts";
import { spyOnWarnings } from "../../runtime/warnings.ts";
import { fileRows } from "./files.ts";
import { declaredAsyncFunctions, exportedFunctions } from "./inventory.ts";
import { networkRows } from "./network.ts";
import { otherRows } from "./others.ts";
import { type Any, builtin, leftOpen, type Verdict } from "./table.ts";

const rows = [...fileRows, ...networkRows, ...otherRows];
afterAll(() => leftOpen.dispose());
// Several of the functions are experimental, and say so.
beforeEach(() => void spyOnWarnings());

const readme = readFileSync(`${import.meta.dirname}/README.md`, "utf8").replace(/\s+/g, " ");

/** Returns what a run must show. It never shows the result for a blind spot that the README does not name. */
function outcomeOf(verdict: Verdict): string {
  if (typeof verdict === "string") return verdict;
  return readme.includes(verdict.blindSpot) ? "unseen" : `in the README: ${verdict.blindSpot}`;
}

it.for(rows)("$name", async ({ prepare, start, verdict }) => {
  const prepared = await prepare?.();
  await turn();
  const work = async () => (await start(prepared), "virtual");
  const race = () => Promise.race([work(), sleep(60_000).then(() => "unseen")]);
  const seen = await simulate(0, race).catch((error: unknown) => {
    if (error instanceof RealIOError) return error.name;
    throw error;
  });
  expect(seen).toBe(outcomeOf(verdict));
});

const HOUR_MS = 3_600_000;
const UTC = { timeZone: "UTC", hour: "numeric", hourCycle: "h23" } as const;
const msOf = (time: { hour: number }) => time.hour * HOUR_MS;
const OF_PROFILERS = { blindSpot: "CPU times and `performance.nodeTiming`" };
const OF_HISTOGRAMS = { blindSpot: "the histograms and `timerify` of `node:perf_hooks`" };
const OF_OTHER_CLOCKS = { blindSpot: "the clocks of `node:vm` contexts and SQLite" };

/** Returns the longest time between two of its calls. */
function deltaMs(): () => number {
  const histogram = builtin("perf_hooks").createHistogram();
  return () => (histogram.recordDelta(), histogram.max / 1e6);
}

/** Returns an hour once its first value has left a window of a minute. */
function windowMs(): () => number {
  const window = builtin("perf_hooks").createSlidingWindowHistogram({
    chunks: 1,
    chunkDuration: 60_000,
  });
  let records = 0;
  return () => (window.record(1), ++records > window.snapshot().count ? HOUR_MS : 0);
}

function sqliteMs(): number {
  using database = new (builtin("sqlite").DatabaseSync)(":memory:");
  return database.prepare("select unixepoch() as seconds").get().seconds * 1000;
}

function loggedMs(): () => number {
  let line = "";
  const out = new (builtin("stream").Writable)({
    write: (text: Buffer, _: unknown, done: Any) => done(null, (line = text.toString())),
  });
  const log = new (builtin("console").Console)(out);
  let hasBegun = false;
  return () => {
    if (!hasBegun) log.time("a");
    hasBegun = true;
    log.timeLog("a");
    return line.includes(" 1:00:00.000") ? HOUR_MS : 0;
  };
}

/** Each clock, as a function that reads it in milliseconds. */
// biome-ignore format: a table
const clocks: [name: string, verdict: Verdict, read: () => number][] = [
  ["Date.now", "virtual", () => Date.now()],
  ["new Date", "virtual", () => new Date().getTime()],
  ["Date", "virtual", () => Date.parse(Date())],
  ["Temporal.Now.instant", "virtual", () => Temporal.Now.instant().epochMilliseconds],
  ["Temporal.Now.zonedDateTimeISO", "virtual", () => Temporal.Now.zonedDateTimeISO().epochMilliseconds],
  ["Temporal.Now.plainDateTimeISO", "virtual", () => msOf(Temporal.Now.plainDateTimeISO("UTC"))],
  ["Temporal.Now.plainTimeISO", "virtual", () => msOf(Temporal.Now.plainTimeISO("UTC"))],
  ["Temporal.Now.plainDateISO", "virtual", () => Temporal.Now.plainDateISO("-01:00").year * HOUR_MS],
  ["Intl.DateTimeFormat.format", "virtual", () => Number(new Intl.DateTimeFormat("en", UTC).format()) * HOUR_MS],
  ["Intl.DateTimeFormat.formatToParts", "virtual", () => Number(new Intl.DateTimeFormat("en", UTC).formatToParts()[0]?.value) * HOUR_MS],
  ["performance.now", "virtual", () => performance.now()],
  ["performance.mark", "virtual", () => performance.mark("a").startTime],
  ["performance.measure", "virtual", () => performance.measure("a").duration],
  ["process.hrtime", "virtual", () => process.hrtime()[0] * 1000],
  ["process.hrtime.bigint", "virtual", () => Number(process.hrtime.bigint()) / 1e6],
  ["process.uptime", "virtual", () => process.uptime() * 1000],
  ["os.uptime", "virtual", () => builtin("os").uptime() * 1000],
  ["Event.timeStamp", { blindSpot: "the time stamps of events" }, () => new Event("a").timeStamp],
  ["File.lastModified", { blindSpot: "`File` objects" }, () => new File([], "a").lastModified],
  ["crypto.randomUUIDv7", { blindSpot: "`randomUUIDv7`" }, () => Number.parseInt(builtin("crypto").randomUUIDv7().replace("-", "").slice(0, 12), 16)],
  ["process.cpuUsage", OF_PROFILERS, () => process.cpuUsage().user / 1000],
  ["process.threadCpuUsage", OF_PROFILERS, () => process.threadCpuUsage().user / 1000],
  ["process.resourceUsage", OF_PROFILERS, () => process.resourceUsage().userCPUTime / 1000],
  ["performance.eventLoopUtilization", "virtual", () => builtin("perf_hooks").eventLoopUtilization().active],
  ["performance.nodeTiming", OF_PROFILERS, () => (performance as Any).nodeTiming.duration],
  ["new PerformanceMark", { blindSpot: "`new PerformanceMark`" }, () => new PerformanceMark("a").startTime],
  ["Histogram.recordDelta", OF_HISTOGRAMS, deltaMs()],
  ["createSlidingWindowHistogram", OF_HISTOGRAMS, windowMs()],
  ["os.cpus", OF_PROFILERS, () => builtin("os").cpus()[0]?.times.idle ?? 0],
  ["a new context", OF_OTHER_CLOCKS, () => builtin("vm").runInNewContext("Date.now()")],
  ["SQLite", OF_OTHER_CLOCKS, sqliteMs],
  ["zlib.ZipEntry", { blindSpot: "ZIP entries" }, () => builtin("zlib").ZipEntry.createSync("a", Buffer.alloc(1)).modified.getTime()],
  ["console.time", "virtual", loggedMs()],
];

it.for(clocks)("the clock of %s", async ([, verdict, read]) => {
  const passedMs = await simulate(0, async () => {
    const before = read();
    await sleep(HOUR_MS);
    return read() - before;
  });
  expect(Math.round(passedMs) === HOUR_MS ? "virtual" : "unseen").toBe(outcomeOf(verdict));
});

it("the clock of timerify", async () => {
  const { createHistogram, timerify } = builtin("perf_hooks");
  const histogram = createHistogram();
  await simulate(0, () => timerify(sleep, { histogram })(HOUR_MS));
  expect(histogram.count).toBe(1);
  expect(histogram.max / 1e6 > HOUR_MS / 2 ? "virtual" : "unseen").toBe(outcomeOf(OF_HISTOGRAMS));
});

/** The declarations that look asynchronous, but need no row. */
const EXCUSED = {
  "calls its callback at once, or only stores it":
    /^(async_hooks|domain|zlib\.Zip\w+\.forEach|util\.debuglog|v8\.(add|set)|process.*Capture|sqlite.*Authorizer)/,
  "is a method for a subclass to write": /\._/,
  "is the test runner, which runs around a simulation": /^test[./]/,
  "is the REPL, or needs a flag": /^(repl|vm\.Module)\./,
  "is the other end of ChildProcess.send": /^process\.Process\.send$/,
  "exists only on macOS": /\.lchmod$/,
};

describe("a later Node", () => {
  it("declares no asynchronous function without a verdict", () => {
    const declared = declaredAsyncFunctions();
    expect(declared.length).toBeGreaterThan(300);
    const judged = new Set(rows.map(({ name }) => name));
    const isExcused = (name: string) => Object.values(EXCUSED).some((each) => each.test(name));
    expect(declared.filter((name) => !judged.has(name) && !isExcused(name))).toEqual([]);
  });

  // The declarations lag behind Node, and no signature shows that a function reads a clock.
  it("exports no function that nobody has looked at", () => {
    const lines = readFileSync(`${import.meta.dirname}/known-functions.txt`, "utf8").split(/\r?\n/);
    const known = new Map(lines.map((line) => [line.split(" ")[0], line.split(" ")]));
    const unknown = Object.entries(exportedFunctions()).flatMap(([owner, names]) =>
      names.filter((name) => !known.get(owner)?.includes(name)).map((name) => `${owner} ${name}`),
    );
    const advice =
      "Give each a row if it waits or reads a clock, and add it to known-functions.txt";
    expect(unknown, advice).toEqual([]);
  });
});
