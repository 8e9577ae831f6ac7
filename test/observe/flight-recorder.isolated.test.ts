// The flight recorder, which writes the last events as a trace for Perfetto and about:tracing.

import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import * as gen from "../../src/gen.ts";
import { chan, go, sleep, WaitGroup } from "../../src/index.ts";
import { EventLimitError, flightRecorder } from "../../src/observe/index.ts";
import { simulate } from "../../src/testing/index.ts";
import { compiledRoot } from "../compiled.ts";
import { hasSignals, runProgram } from "../conformance/process.ts";
import { runSync } from "../run-program.ts";

interface TraceEvent {
  readonly name: string;
  readonly ph: string;
  readonly pid: number;
  readonly tid: number;
  readonly ts?: number;
  readonly dur?: number;
  readonly cat?: string;
  readonly id?: number;
  readonly args?: Record<string, unknown>;
}

interface Slice {
  readonly name: string;
  readonly track: string;
  readonly startNs: number;
  endNs: number;
  readonly args: Record<string, unknown> | undefined;
}

const eventsOf = (trace: string) =>
  (JSON.parse(trace) as { traceEvents: TraceEvent[] }).traceEvents;

/**
 * Reads a trace by the rules of Perfetto's importer (`src/trace_processor/importers/json` and `common`). Events that
 * the importer would drop fail the test.
 */
function importTrace(trace: string) {
  const names = new Map<number, string>();
  const slices: Slice[] = [];
  const open = new Map<string, Slice[]>();
  const flows = new Map<number, Slice>();
  const arrows: [from: Slice, to: Slice][] = [];
  const ns = (us: number | undefined) => Math.trunc((us ?? Number.NaN) * 1000);
  const events = eventsOf(trace).map((event) => ({ ...event, ns: ns(event.ts ?? 0) }));
  for (const event of events.toSorted((a, b) => a.ns - b.ns)) {
    const { name, ph, pid, tid, id, args } = event;
    expect([pid, tid].every((n) => Number.isInteger(n) && n >= 0 && n < 2 ** 32)).toBe(true);
    if (ph === "M") {
      expect(["process_name", "thread_name"]).toContain(name);
      // The importer names tracks by thread number, regardless of the process.
      if (name === "thread_name") expect(names.has(tid)).toBe(false);
      if (name === "thread_name") names.set(tid, args?.["name"] as string);
      continue;
    }
    expect(event.ns, "a time since the start").toBeGreaterThanOrEqual(0);
    const track = ph === "b" || ph === "e" ? `${event.cat} ${name} ${id}` : `${pid} ${tid}`;
    const stack = open.get(track) ?? [];
    open.set(track, stack);
    while (stack.at(-1) !== undefined && (stack.at(-1) as Slice).endNs <= event.ns) stack.pop();
    const top = stack.at(-1);
    if (ph === "B" || ph === "b" || ph === "X") {
      const endNs = ph === "X" ? event.ns + ns(event.dur) : Number.POSITIVE_INFINITY;
      expect(top === undefined || endNs <= top.endNs, `${name} overlaps ${top?.name}`).toBe(true);
      const slice = { name, track, startNs: event.ns, endNs, args };
      stack.push(slice);
      slices.push(slice);
    } else if (ph === "E" || ph === "e") {
      expect(top?.name, "the slice that ends").toBe(name);
      (stack.pop() as Slice).endNs = event.ns;
    } else if (ph === "s" || ph === "f") {
      expect(top, "a slice that an arrow belongs to").toBeDefined();
      if (ph === "s") flows.set(id as number, top as Slice);
      else arrows.push([flows.get(id as number) as Slice, top as Slice]);
    } else expect(ph).toBe("i");
  }
  for (const stack of open.values()) expect(stack, "slices without an end").toEqual([]);
  expect(arrows.every(([from]) => from !== undefined)).toBe(true);
  return { names, slices, arrows };
}

it("a trace shows the waits of each goroutine, and an arrow for each value", async () => {
  using recorder = flightRecorder();
  await simulate(1, async () => {
    const ch = chan<number>();
    go(function* sender() {
      yield* gen.sleep(5);
      yield* gen.send(ch, 7);
    });
    await ch.recv();
    await sleep(2);
  });
  const { names, slices, arrows } = importTrace(recorder.trace());
  expect([...names.values()]).toEqual(["main 1", "sender 2"]);
  const waits = (tid: number) =>
    slices
      .filter(({ track, startNs, endNs }) => track.endsWith(` ${tid}`) && endNs > startNs)
      .map(({ name, startNs, endNs, args }) => [name, startNs, endNs, args?.["on"]]);
  expect(waits(1)).toEqual([
    ["chan receive", 0, 5e6, "chan 1 (cap 0)"],
    ["sleep", 5e6, 7e6, "a timer of 2 ms"],
  ]);
  expect(waits(2)).toEqual([["sleep", 0, 5e6, "a timer of 5 ms"]]);
  expect(arrows.map(([from, to]) => [from.track, to.track])).toEqual([["1 2", "1 1"]]);
});

it("Perfetto can read the whole trace of a busy program, recorded from the middle of its run", {
  tags: "slow-platform",
}, async () => {
  const work = async () => {
    const [jobs, results] = [chan<number>(2), chan<number>()];
    for (let i = 0; i < 3; i++) {
      go(function* worker() {
        for (let job = yield* gen.recv(jobs); job !== undefined; job = yield* gen.recv(jobs)) {
          yield* gen.send(results, job);
        }
      });
    }
    go(async function producer() {
      for (let n = 0; n < 300; n++) await jobs.send(n);
      jobs.close();
    });
    const collector = new WaitGroup();
    collector.go(function* collect() {
      for (let n = 0; n < 300; n++) yield* gen.recv(results);
    });
    await collector.wait();
  };
  const before = work();
  for (const events of [65_536, 500]) {
    using recorder = flightRecorder({ events });
    await work();
    const { slices, arrows } = importTrace(recorder.trace());
    expect(slices.length).toBeGreaterThan(50);
    expect(arrows.length).toBeGreaterThan(10);
  }
  await before;
});

it("a trace names the main thread of goroutine-kit/threading, whose number is 0", () => {
  const program = `
    import { flightRecorder } from "goroutine-kit/observe";
    import { main, sleep } from "goroutine-kit/threading";
    const recorder = flightRecorder();
    main(async () => {
      await sleep(1);
      console.log(recorder.trace());
    });`;
  const { stdout } = runSync(process.execPath, ["--input-type=module", "--eval", program], {
    cwd: compiledRoot,
  });
  expect([...importTrace(stdout).names]).toEqual([[0, "MainThread 0"]]);
});

it("the arrow of a buffered value begins at its sender", async () => {
  using recorder = flightRecorder();
  await simulate(1, function* () {
    const ch = chan<string>(2);
    go(function* sender() {
      yield* gen.send(ch, "a");
    });
    yield* gen.sleep(3);
    yield* gen.recv(ch);
  });
  const arrows = eventsOf(recorder.trace()).filter(({ ph }) => ph === "s" || ph === "f");
  expect(arrows).toMatchObject([
    { ph: "s", tid: 2, ts: 0 },
    { ph: "f", tid: 1, ts: 3000 },
  ]);
});

it("a trace contains only the last events, and no values", async () => {
  using recorder = flightRecorder({ events: 10 });
  await simulate(1, async () => {
    const ch = chan<string>(1);
    for (let n = 0; n < 100; n++) {
      await ch.send("secret");
      await ch.recv();
      await sleep(1);
    }
  });
  const trace = recorder.trace();
  expect(trace).not.toContain("secret");
  const sleeps = importTrace(trace).slices.filter(({ name }) => name === "sleep").length;
  expect(sleeps).toBeLessThan(6);
  expect(sleeps).toBeGreaterThan(1);
});

it("the recorder writes its file at a panic and at a signal, with cancelled waits", async () => {
  const folder = await mkdtemp(join(tmpdir(), "flight-"));
  const file = join(folder, "flight.json");
  try {
    using recorder = flightRecorder({ file, signal: "SIGUSR2" });
    const wg = new WaitGroup();
    wg.go(async function impatient() {
      await chan()
        .recv(AbortSignal.timeout(1))
        .catch(() => {});
    });
    await wg.wait();
    if (hasSignals) process.kill(process.pid, "SIGUSR2");
    else process.emit("SIGUSR2");
    let text = "";
    while (text === "") {
      await sleep(1);
      text = await readFile(file, "utf8").catch(() => "");
    }
    expect(eventsOf(text).map(({ name }) => name)).toContain("chan receive broken off");
    recorder.stop();

    await rm(file);
    using _ = flightRecorder({ file });
    const run = simulate(1, async () => {
      go(function faulty() {
        throw new Error("no");
      });
      await sleep(1);
    });
    await expect(run).rejects.toThrow("no");
    expect(eventsOf(await readFile(file, "utf8")).map(({ name }) => name)).toContain("panic");
  } finally {
    await rm(folder, { recursive: true });
  }
});

it("the recorder rejects an invalid number of events", () => {
  for (const events of [0, 1.5, Number.NaN, 2 ** 30]) {
    expect(() => flightRecorder({ events })).toThrow(EventLimitError);
  }
});

it("a file that cannot be written does not hide the panic", async () => {
  const { stderr } = await runProgram(`
    import { flightRecorder } from "goroutine-kit/observe";
    flightRecorder({ file: "no such folder/flight.json" });
    kit.go(() => { throw new Error("bad" + " order"); });`);
  expect(stderr).toMatch(/could not write no such folder.*panic: Error: bad order/s);
});
