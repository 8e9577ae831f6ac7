// The programs into which faults are injected. A fault may fail any call, so a scenario only makes calls and waits for them.
// The Run records their outcomes, and judges them afterwards.

import assert from "node:assert/strict";
import type { Call } from "./call.ts";
import * as jobs from "./jobs.ts";
import { background, recycleWorkers, sharedChan, transfer, withCancel } from "./library.ts";
import { sharedBytesOf } from "./memory.ts";
import type { Run } from "./run.ts";
import { turns, until } from "./waiting.ts";

export interface Scenario {
  /** Whether its calls are plain ones, or are made with `until`. */
  readonly kind: "plain" | "until";
  readonly processors?: number;
  /** True if a worker calls a parallel function, so that a call may fail by the death of another worker. */
  readonly nests?: boolean;
  /** True if workers have leftover goroutines, for whose sake a cancelled call runs on. */
  readonly abandons?: boolean;
  play(run: Run): Promise<void>;
}

function produce(run: Run, argument?: jobs.Parcel): Call {
  return run.track(async (call, text, signal) => {
    const parcel = await jobs.produce.until(signal as AbortSignal, call, text, argument);
    return parcel.text;
  });
}

function readShared(run: Run, computes = false): Call {
  return run.track((call, text, signal) => {
    const args = [call, sharedBytesOf(text), computes] as const;
    return signal ? jobs.readShared.until(signal, ...args) : jobs.readShared(...args);
  });
}

async function generator(run: Run): Promise<void> {
  const streaming = run.track(async (call, text, signal) => {
    const values = signal ? jobs.stream.until(signal, call, text) : jobs.stream(call, text);
    const first = await values.next();
    await values.next();
    await values.return(undefined as never);
    return first.value;
  });
  streaming.isStream = true;
  await streaming.ended;
}

async function recycling(run: Run): Promise<void> {
  const running = run.call(jobs.slowEcho);
  await running.arrival();
  run.call(jobs.echo);
  const recycled = run.recycled(recycleWorkers());
  run.call(jobs.echo);
  running.goOn();
  await recycled;
}

export const scenarios: Readonly<Record<string, Scenario>> = {
  "plain calls": {
    kind: "plain",
    async play(run) {
      await run.call(jobs.echo).ended;
      run.call(jobs.fail).mayFailWith("RangeError");
      run.call(jobs.echo);
    },
  },

  "calls behind a busy worker": {
    kind: "plain",
    processors: 2,
    async play(run) {
      const busy = run.call(jobs.slowEcho);
      const others = [run.call(jobs.echo), run.call(jobs.echo), run.call(jobs.echo)];
      // If the second worker dies as it starts, nothing moves until a later call has tried another.
      await Promise.all(others.map(({ result }) => result)).catch(() => {});
      busy.goOn();
    },
  },

  "a worker that exits after its answers": {
    kind: "plain",
    async play(run) {
      run.probe.wakesLate = true;
      run.call(jobs.echo);
      run.call(jobs.echo);
      run.call(jobs.exit).mayFailWith("WorkerDiedError");
      run.call(jobs.echo);
    },
  },

  "calls queued behind a cancelled one": {
    kind: "until",
    async play(run) {
      const running = run.call(jobs.slowEcho);
      const queued = [run.call(jobs.echo), produce(run, jobs.parcelOf("")), run.call(jobs.echo)];
      queued[1]?.cancelBeforeItBegins();
      await running.arrival();
      running.cancel();
    },
  },

  "a cancelled holder of locks": {
    kind: "until",
    async play(run) {
      const out = sharedChan<unknown>();
      const holder = run.call(jobs.useObjects, run.locks, out);
      const reading = run.unlessBroken(async () => {
        for await (const value of out) assert.equal(value, holder.text);
      });
      await holder.arrival();
      holder.cancel();
      await run.takeLocks();
      await run.unlessBroken(() => out.close());
      await reading;
    },
  },

  "a cancelled worker's waits": {
    kind: "until",
    async play(run) {
      const [later, [ctx, cancel]] = [sharedChan<string>(), withCancel(background())];
      const waiter = run.call(jobs.leaveWaits, later, ctx);
      await waiter.arrival();
      await run.unlessBroken(() => later.trySend(waiter.text) && later.trySend(waiter.text));
      waiter.cancel();
      await run.call(jobs.echo).ended;
      cancel();
    },
  },

  "a generator": { kind: "plain", play: generator },
  "a generator with until": { kind: "until", play: generator },

  transfers: {
    kind: "plain",
    async play(run) {
      for (let n = 0; n < 2; n++)
        run.track(async (call, text) => {
          const bytes = new Uint8Array(jobs.TRANSFER_BYTES);
          const { written } = new TextEncoder().encodeInto(text, bytes);
          const back = await jobs.move(call, transfer(bytes, [bytes.buffer]));
          return new TextDecoder().decode(back.subarray(0, written));
        });
    },
  },

  "shared buffers that move to another worker": {
    kind: "plain",
    processors: 2,
    async play(run) {
      const busy = readShared(run, true);
      const others = [readShared(run), readShared(run), readShared(run)];
      await Promise.all(others.map(({ result }) => result)).catch(() => {});
      busy.goOn();
    },
  },

  "shared buffers of cancelled calls": {
    kind: "until",
    async play(run) {
      // The first call is on offer to a worker that is still starting.
      const [offered, running] = [readShared(run), readShared(run, true), readShared(run)];
      offered.cancel();
      await running.arrival();
      running.cancel();
    },
  },

  "a call from a worker": {
    kind: "plain",
    nests: true,
    async play(run) {
      const outer = run.call(jobs.delegate);
      const inner = run.nested();
      await until(() => inner.hasArrived || outer.hasEnded);
      // If the outer call has failed, only the pool can end the inner one.
      if (!outer.hasEnded) inner.goOn();
    },
  },

  "a cancelled worker's calls": {
    kind: "until",
    nests: true,
    async play(run) {
      const outer = run.call(jobs.leaveCalls);
      // These need the place of the outer call, and must end with it.
      for (const queued of [run.nested(), run.nested()]) queued.mayBegin = false;
      // The first is answered before the cancellation, and the second after it.
      const [unread, late] = [run.nested(), run.nested()];
      unread.goOn();
      await until(() => (outer.hasArrived && late.hasArrived) || run.isDisturbed);
      await turns();
      outer.cancel();
      late.goOn();
      await run.idle();
    },
  },

  "abandoned calls": {
    kind: "until",
    abandons: true,
    async play(run) {
      const stay = sharedChan<never>();
      // `until` has at most two workers, so the later calls must share one with a leftover goroutine.
      for (let n = 0; n < 2; n++) await run.call(jobs.linger, stay).ended;
      const brief = produce(run);
      await brief.arrival();
      brief.cancel();
      brief.goOn();
      await until(() => brief.mark(jobs.HAS_SENT_RESULT) === 1 || run.isDisturbed);
      await turns();
      const endless = run.call(jobs.hang);
      await endless.arrival();
      endless.cancel();
      await turns();
      if (run.probe.trial.fault === undefined) {
        const ending = run.workers.map(({ isGateClosed }) => isGateClosed);
        assert.deepEqual(ending, [false, false], "the two workers did not stay in service");
      }
      await run.unlessBroken(() => stay.close());
      await until(() => endless.worker?.hasExited !== false);
    },
  },

  "a recycling": { kind: "plain", play: recycling },
  "a recycling with until": { kind: "until", play: recycling },

  "a recycling with warmFirst": {
    kind: "plain",
    async play(run) {
      await run.unlessEnded(jobs.echo.warmUp());
      const recycled = run.recycled(recycleWorkers({ warmFirst: true }));
      run.call(jobs.echo);
      await recycled;
    },
  },

  "a shutdown beside calls": {
    kind: "until",
    async play(run) {
      const calls = [run.call(jobs.slowEcho), run.call(jobs.echo)];
      await calls[0]?.arrival();
      for (const call of calls) call.mayFailWith("ShutdownError");
      await run.shutdown();
    },
  },

  "a shutdown beside a leftover goroutine": {
    kind: "plain",
    async play(run) {
      const start = sharedChan<string>(1);
      const left = run.call(jobs.leaveGoroutine, run.locks, start);
      await left.ended;
      await run.unlessBroken(() => start.send("now"));
      await left.arrival();
      await run.shutdown();
    },
  },
};
