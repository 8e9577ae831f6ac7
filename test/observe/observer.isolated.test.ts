// Observers, which receive the events of goroutines. Most tests run in a simulation, where every event has its
// goroutine.

import { afterEach, expect, it, vi } from "vitest";
import * as gen from "../../src/gen.ts";
import {
  background,
  chan,
  DeadlineExceeded,
  go,
  Mutex,
  named,
  recv,
  select,
  sleep,
  WaitGroup,
  withTimeout,
} from "../../src/index.ts";
import { type GoroutineInfo, type Observer, observe } from "../../src/observe/index.ts";
import { PanicError } from "../../src/runtime/goroutines/panic.ts";
import { simulate } from "../../src/testing/index.ts";
import { Thread } from "../../src/threading/index.ts";
import { uncaught } from "../testing/uncaught.ts";

let stop: () => void = () => {};
afterEach(() => stop());

const nameOf = (who: GoroutineInfo | "buffer" | null) =>
  who === null ? "?" : who === "buffer" ? who : who.name;

/** Observes all events. Returns the list of their descriptions. */
function observeAll(): string[] {
  const notes: string[] = [];
  stop = observe({
    started: (g) => void notes.push(`${g.name} started`),
    ended: (g) => void notes.push(`${g.name} ended`),
    panicked: (g, error) => void notes.push(`${g.name} panicked: ${String(error)}`),
    parked: ({ goroutine, reason, on }) =>
      void notes.push(`${nameOf(goroutine)} parked: ${[reason, ...on].join(", ")}`),
    woken: ({ goroutine, reason }, value, failed) =>
      void notes.push(
        `${nameOf(goroutine)} woken from ${reason} ${failed ? "by" : "with"} ${
          value instanceof Error ? value.name : JSON.stringify(value)
        }`,
      ),
    passed: ({ channel, from, to, value }) =>
      void notes.push(
        `${String(value)} passed from ${nameOf(from)} to ${nameOf(to)} on ${channel.describe()}`,
      ),
    stepped: (g) => void notes.push(`- ${g === null ? "timer" : g.name}`),
  });
  return notes;
}

it("an observer receives starts, waits, values and ends in order", async () => {
  const notes = observeAll();
  await simulate(1, async () => {
    const ch = chan<number>();
    go(function* sender() {
      yield* gen.sleep(5);
      yield* gen.send(ch, 7);
    });
    await ch.recv();
    await sleep(1);
  });
  expect(notes).toEqual([
    "main started",
    "- main",
    "sender started",
    "main parked: chan receive, chan 1 (cap 0)",
    "- sender",
    "sender parked: sleep, a timer of 5 ms",
    "- timer",
    "sender woken from sleep with undefined",
    "- sender",
    "7 passed from sender to main on chan 1 (cap 0)",
    "main woken from chan receive with 7",
    "- main",
    "main parked: sleep, a timer of 1 ms",
    "- sender",
    "sender ended",
    "- timer",
    "main woken from sleep with undefined",
    "- main",
    "main ended",
  ]);
});

it("an observer receives a select as a single wait, with the chosen case", async () => {
  const notes = observeAll();
  await simulate(1, async () => {
    const [a, b] = [chan<number>(), chan<number>(2)];
    go(function* sender() {
      yield* gen.sleep(1);
      yield* gen.send(b, 1);
    });
    await select({ a: recv(a), b: recv(b), never: null });
  });
  expect(notes.filter((note) => note.startsWith("main"))).toEqual([
    "main started",
    "main parked: select, a: chan 1 (cap 0), b: chan 2 (cap 2, len 0)",
    'main woken from select with {"case":"b","value":1,"ok":true}',
    "main ended",
  ]);
});

it("an observer receives values that pass through a buffer", async () => {
  const notes = observeAll();
  await simulate(1, function* () {
    const ch = chan<string>(1);
    yield* gen.send(ch, "a");
    go(function* second() {
      yield* gen.send(ch, "b");
    });
    yield* gen.sleep(1);
    yield* gen.recv(ch);
    yield* gen.recv(ch);
  });
  expect(
    notes.filter((note) => note.includes("passed")).map((note) => note.split(" on ")[0]),
  ).toEqual([
    "a passed from main to buffer",
    "a passed from buffer to main",
    "b passed from second to buffer",
    "b passed from buffer to main",
  ]);
});

it("an observer receives the goroutine of a wait that a deadline ends", async () => {
  const seen: unknown[] = [];
  stop = observe({
    woken: ({ goroutine, reason, on }, error, failed) =>
      void (failed && seen.push([goroutine?.name, reason, on.length, error])),
  });
  const mutex = new Mutex();
  await mutex.lock();
  const [ctx] = withTimeout(background(), 1);
  const wg = new WaitGroup();
  wg.go(async function patient() {
    await expect(mutex.lock(ctx)).rejects.toBe(DeadlineExceeded);
  });
  wg.go(function* generator() {
    try {
      yield* gen.recv(chan<number>(), ctx);
    } catch (error) {
      expect(error).toBe(DeadlineExceeded);
    }
  });
  await wg.wait();
  expect(seen).toEqual([
    ["patient", "sync.Mutex.Lock", expect.any(Number), DeadlineExceeded],
    ["generator", "chan receive", 1, DeadlineExceeded],
  ]);
});

it("an observer receives panics, and threads with their names", async () => {
  const notes = observeAll();
  const run = simulate(1, async () => {
    new Thread({ name: "worker", target: () => {} }).start();
    go(
      named("faulty", () => {
        throw new RangeError("no");
      }),
    );
    await sleep(1);
  });
  await expect(run).rejects.toThrow(PanicError);
  expect(notes).toContain("worker started");
  expect(notes).toContain("faulty panicked: RangeError: no");
});

it("an observer receives a single start for a function that returns a generator", async () => {
  const notes = observeAll();
  await simulate(1, async () => {
    function* body() {
      yield* gen.sleep(1);
    }
    const wg = new WaitGroup();
    wg.go(named("returns", () => body()));
    await wg.wait();
  });
  expect(notes.filter((note) => /^returns (started|ended)/.test(note))).toEqual([
    "returns started",
    "returns ended",
  ]);
});

it("an error of an observer is an uncaught exception and does not stop the goroutine", async () => {
  const failure = new Error("thrown by an observer");
  stop = observe({
    started() {
      stop();
      throw failure;
    },
  });
  const wg = new WaitGroup();
  const ran = vi.fn<() => void>();
  expect(await uncaught(1, () => wg.go(ran))).toEqual([failure]);
  await wg.wait();
  expect(ran).toHaveBeenCalledOnce();
});

it("an observer can be an instance of a class", async () => {
  class Counter implements Observer {
    #parks = 0;
    parked(): void {
      this.#parks++;
    }
    get parks(): number {
      return this.#parks;
    }
  }
  const counter = new Counter();
  stop = observe(counter);
  await simulate(1, () => sleep(1));
  expect(counter.parks).toBe(1);
});
