// RWMutex, after Go's sync/rwmutex_test.go, and against a model of its contract.

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { SharedRWMutex } from "../../../src/csp/parallel/index.ts";
import { lock, rLock } from "../../../src/gen.ts";
import { chan, Mutex, NotALockerError, RWMutex, recv, trySelect } from "../../../src/index.ts";
import { localAndShared, type Operations, parked, settle } from "./kinds.ts";

const mutexes = localAndShared({ RWMutex }, { RWMutex: SharedRWMutex });

describe.each(mutexes)("RWMutex $of in $name goroutines", ({ run, RWMutex }) => {
  it.each([1, 3, 4])("TestParallelReaders: %d readers hold the lock at the same time", (readers) =>
    run(function* (w) {
      const rw = new RWMutex();
      const locked = chan<boolean>();
      const unlock = chan<boolean>();
      const done = chan<boolean>();
      for (let i = 0; i < readers; i++) {
        w.go(function* (w) {
          yield* w.rLock(rw);
          yield* w.send(locked, true);
          yield* w.recv(unlock);
          rw.rUnlock();
          yield* w.send(done, true);
        });
      }
      for (let i = 0; i < readers; i++) yield* w.recv(locked);
      expect(rw.tryLock()).toBe(false);
      for (let i = 0; i < readers; i++) yield* w.send(unlock, true);
      for (let i = 0; i < readers; i++) yield* w.recv(done);
      expect(rw.tryLock()).toBe(true);
    }),
  );

  it.each([1, 3, 5, 10])("TestRWMutex: 2 writers and %d readers exclude each other", (readers) =>
    run(function* (w) {
      const rw = new RWMutex();
      const done = chan<boolean>();
      // As in Go's test: the number of active readers, plus 10,000 for each active writer.
      let activity = 0;
      function* write(w: Operations) {
        for (let i = 0; i < 20; i++) {
          yield* w.lock(rw);
          activity += 10_000;
          expect(activity).toBe(10_000);
          yield* w.gosched();
          expect(activity).toBe(10_000);
          activity -= 10_000;
          rw.unlock();
        }
        yield* w.send(done, true);
      }
      function* read(w: Operations) {
        for (let i = 0; i < 20; i++) {
          yield* w.rLock(rw);
          activity++;
          expect(activity).toBeLessThan(10_000);
          yield* w.gosched();
          expect(activity).toBeLessThan(10_000);
          activity--;
          rw.rUnlock();
        }
        yield* w.send(done, true);
      }
      w.go(write);
      for (let i = 0; i < readers; i++) w.go(read);
      w.go(write);
      for (let i = 0; i < readers + 2; i++) yield* w.recv(done);
      expect(activity).toBe(0);
    }),
  );

  it("TestRLocker: its lock and unlock are rLock and rUnlock", () =>
    run(function* (w) {
      const rw = new RWMutex();
      const reading = rw.rLocker();
      const wlocked = chan<boolean>(1);
      const rlocked = chan<boolean>(1);
      const n = 10;
      w.go(function* (w) {
        for (let i = 0; i < n; i++) {
          yield* w.lock(reading);
          yield* w.lock(reading);
          yield* w.send(rlocked, true);
          yield* w.lock(rw);
          yield* w.send(wlocked, true);
        }
      });
      for (let i = 0; i < n; i++) {
        yield* w.recv(rlocked);
        reading.unlock();
        expect(trySelect({ wlocked: recv(wlocked) })).toBeUndefined();
        reading.unlock();
        yield* w.recv(wlocked);
        expect(trySelect({ rlocked: recv(rlocked) })).toBeUndefined();
        rw.unlock();
      }
    }));

  it("a waiting writer blocks new readers, which run before the next writer", () =>
    run(function* (w) {
      const rw = new RWMutex();
      const order = chan<string>(4);
      yield* w.rLock(rw);
      for (let i = 1; i <= 2; i++) {
        w.go(function* (w) {
          using _ = yield* w.lock(rw);
          yield* w.send(order, `writer ${i}`);
        });
        yield* parked(w, rw, i);
      }
      expect(rw.tryRLock()).toBe(false);
      for (let i = 1; i <= 2; i++) {
        w.go(function* (w) {
          using _ = yield* w.rLock(rw);
          yield* w.send(order, "reader");
        });
        yield* parked(w, rw, 2 + i);
      }
      expect(order.len).toBe(0);
      rw.rUnlock();
      expect(yield* w.recv(order)).toBe("writer 1");
      expect(yield* w.recv(order)).toBe("reader");
      expect(yield* w.recv(order)).toBe("reader");
      expect(yield* w.recv(order)).toBe("writer 2");
    }));

  it("a cancelled writer unblocks the readers behind it", () =>
    run(function* (w) {
      const rw = new RWMutex();
      const controller = new AbortController();
      const outcomes = chan<unknown>();
      yield* w.rLock(rw);
      w.go(function* (w) {
        try {
          yield* w.lock(rw, controller.signal);
        } catch (error) {
          yield* w.send(outcomes, error);
        }
      });
      yield* parked(w, rw);
      w.go(function* (w) {
        yield* w.rLock(rw);
        yield* w.send(outcomes, "reading");
      });
      yield* parked(w, rw, 2);
      controller.abort("gave up");
      const received = new Set([yield* w.recv(outcomes), yield* w.recv(outcomes)]);
      expect(received).toEqual(new Set(["gave up", "reading"]));
      rw.rUnlock();
      expect(rw.tryLock()).toBe(false);
      rw.rUnlock();
      expect(rw.tryLock()).toBe(true);
    }));

  it("a cancelled reader does not hold the lock", () =>
    run(function* (w) {
      const rw = new RWMutex();
      const controller = new AbortController();
      const outcomes = chan<unknown>();
      yield* w.lock(rw);
      w.go(function* (w) {
        try {
          yield* w.rLock(rw, controller.signal);
        } catch (error) {
          yield* w.send(outcomes, error);
        }
      });
      yield* parked(w, rw);
      controller.abort("gave up");
      expect(yield* w.recv(outcomes)).toBe("gave up");
      rw.unlock();
      expect(rw.tryLock()).toBe(true);
    }));

  it("`using` unlocks after reading and after writing", () =>
    run(function* (w) {
      const rw = new RWMutex();
      {
        using _ = yield* w.rLock(rw);
        expect(rw.tryLock()).toBe(false);
      }
      {
        using _ = yield* w.lock(rw);
        expect(rw.tryRLock()).toBe(false);
      }
      expect(rw.tryLock()).toBe(true);
    }));
});

describe.each([
  { of: "of one thread", RWMutex },
  { of: "that threads share", RWMutex: SharedRWMutex },
])("RWMutex $of", ({ RWMutex }) => {
  it("TestRWMutex: tryLock and tryRLock return whether they locked", () => {
    const rw = new RWMutex();
    expect(rw.tryLock()).toBe(true);
    expect(rw.tryLock()).toBe(false);
    expect(rw.tryRLock()).toBe(false);
    rw.unlock();
    expect(rw.tryRLock()).toBe(true);
    expect(rw.tryRLock()).toBe(true);
    expect(rw.tryLock()).toBe(false);
    rw.rUnlock();
    rw.rUnlock();
    expect(rw.tryLock()).toBe(true);
  });

  it("rejects values that are not locks", () => {
    expect(() => lock({} as never)).toThrow(NotALockerError);
    expect(() => rLock(new Mutex() as never)).toThrow(NotALockerError);
  });
});

// ------------------------------------------------------------------------------------- the model

interface Request {
  readonly kind: "reader" | "writer";
  readonly controller: AbortController;
  state: "waiting" | "holding" | "ended";
}

/** A model of Go's RWMutex: all requests in the order in which they arrived. */
class Model {
  requests: Request[] = [];

  all(kind: Request["kind"], state: Request["state"]): Request[] {
    return this.requests.filter((request) => request.kind === kind && request.state === state);
  }

  get hasWriter(): boolean {
    return this.all("writer", "holding").length > 0;
  }

  get free(): boolean {
    return !this.hasWriter && this.all("reader", "holding").length === 0;
  }

  get readersMayEnter(): boolean {
    return !this.hasWriter && this.all("writer", "waiting").length === 0;
  }

  admitReaders(): void {
    for (const reader of this.all("reader", "waiting")) reader.state = "holding";
  }

  admitWriterIfFree(): void {
    const [writer] = this.all("writer", "waiting");
    if (this.free && writer !== undefined) writer.state = "holding";
  }
}

/** Records the behaviour of an RWMutex and that of the model, which must be equal. */
class Comparison {
  readonly rw = new RWMutex();
  readonly model = new Model();
  readonly seen = new Map<Request, Request["state"]>();
  readonly observed: string[] = [];
  readonly expected: string[] = [];

  request(kind: Request["kind"]): Promise<void> {
    const request: Request = { kind, controller: new AbortController(), state: "waiting" };
    const mayEnter = kind === "reader" ? this.model.readersMayEnter : this.model.free;
    this.model.requests.push(request);
    if (mayEnter) request.state = "holding";
    this.seen.set(request, "waiting");
    const { signal } = request.controller;
    return (kind === "reader" ? this.rw.rLock(signal) : this.rw.lock(signal)).then(
      () => void this.seen.set(request, "holding"),
      () => void this.seen.set(request, "ended"),
    );
  }

  try(kind: Request["kind"]): void {
    const mayEnter = kind === "reader" ? this.model.readersMayEnter : this.model.free;
    this.observed.push(`${kind === "reader" ? this.rw.tryRLock() : this.rw.tryLock()}`);
    this.expected.push(`${mayEnter}`);
    if (!mayEnter) return;
    const request: Request = { kind, controller: new AbortController(), state: "holding" };
    this.model.requests.push(request);
    this.seen.set(request, "holding");
  }

  unlock(kind: Request["kind"]): void {
    const [holder] = this.model.all(kind, "holding");
    this.expected.push(holder === undefined ? "refused" : "unlocked");
    try {
      if (kind === "reader") this.rw.rUnlock();
      else this.rw.unlock();
      this.observed.push("unlocked");
    } catch {
      this.observed.push("refused");
    }
    if (holder === undefined) return;
    holder.state = "ended";
    this.seen.set(holder, "ended");
    if (kind === "writer") this.model.admitReaders();
    this.model.admitWriterIfFree();
  }

  cancel(nth: number): void {
    const waiting = this.model.requests.filter(({ state }) => state === "waiting");
    const request = waiting[nth % Math.max(1, waiting.length)];
    if (request === undefined) return;
    request.state = "ended";
    if (this.model.readersMayEnter) this.model.admitReaders();
    request.controller.abort("cancelled");
  }

  recordStates(): void {
    this.expected.push(this.model.requests.map(({ state }) => state).join());
    this.observed.push(this.model.requests.map((request) => this.seen.get(request)).join());
  }
}

const step = fc.record({
  operation: fc.constantFrom("rLock", "lock", "tryRLock", "tryLock", "rUnlock", "unlock", "cancel"),
  nth: fc.nat(5),
});

type Step = typeof step extends fc.Arbitrary<infer S> ? S : never;

async function perform(steps: readonly Step[]): Promise<Comparison> {
  const comparison = new Comparison();
  const requests: Promise<void>[] = [];
  for (const { operation, nth } of steps) {
    if (operation === "rLock") requests.push(comparison.request("reader"));
    if (operation === "lock") requests.push(comparison.request("writer"));
    if (operation === "tryRLock") comparison.try("reader");
    if (operation === "tryLock") comparison.try("writer");
    if (operation === "rUnlock") comparison.unlock("reader");
    if (operation === "unlock") comparison.unlock("writer");
    if (operation === "cancel") comparison.cancel(nth);
    await settle();
    comparison.recordStates();
  }
  for (const { controller } of comparison.model.requests) controller.abort();
  await Promise.all(requests);
  return comparison;
}

describe("RWMutex against a model", { tags: "slow" }, () => {
  it("admits exactly the goroutines that Go's contract admits, for random sequences", async () => {
    const steps = fc.array(step, { size: "max", maxLength: 60 });
    const property = fc.property(steps, async (steps) => {
      const { observed, expected } = await perform(steps);
      expect(observed).toEqual(expected);
    });
    await fc.assert(property, { numRuns: 300 });
  });
});
