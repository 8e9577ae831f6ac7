// The invariants of the pool's scheduling. A call that is held where it should not be makes its test time out.
// @module-tag slow-platform

import { subscribe } from "node:diagnostics_channel";
import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { afterEach, describe, expect, it, vi } from "vitest";
import { AtomicInt32, GOMAXPROCS, sharedChan, shutdown } from "../../../src/csp/parallel/index.ts";
import { unreachable } from "./fatal-module.ts";
import { act, startEcho, stay, stickInNativeCode } from "./scheduling-functions.ts";

let [started, ended] = [0, 0];
subscribe("goroutine-kit:worker:start", () => started++);
subscribe("goroutine-kit:worker:end", () => ended++);

afterEach(async () => {
  await shutdown();
  [started, ended] = [0, 0];
});

const never = new AbortController().signal;
const quick = (): Promise<number> => act("return", new AtomicInt32());
const until = (holds: () => boolean): Promise<unknown> =>
  vi.waitUntil(holds, { timeout: 50_000, interval: 5 });

describe("a call that has not begun", () => {
  it.each([0, 3])("leaves a computing worker for one with %d waiting calls", async (waiting) => {
    GOMAXPROCS(2);
    const state = new AtomicInt32();
    const long = act("compute", state);
    await until(() => state.load() === -1);
    const gates = Array.from({ length: waiting }, () => sharedChan<number>());
    const staying = gates.map((gate) => stay(gate));
    const threads = new Set(await Promise.all(Array.from({ length: 300 }, quick)));
    for (const gate of gates) {
      await gate.recv();
      gate.close();
    }
    state.store(0);
    await Promise.all(staying);
    expect([threads.has(await long), started]).toEqual([false, 2]);
  });

  it("survives the death of a new worker", async () => {
    GOMAXPROCS(1);
    const outcomes = await Promise.allSettled([act("die", new AtomicInt32()), quick(), quick()]);
    expect(outcomes.map(({ status }) => status)).toEqual(["rejected", "fulfilled", "fulfilled"]);
  });

  it("fails if its module keeps ending workers", async () => {
    GOMAXPROCS(1);
    await expect(unreachable()).rejects.toThrow(/imported the module of .*status 7/);
    expect(started).toBe(3);
  });

  it("is cancelled without starting anything or ending a thread", async () => {
    GOMAXPROCS(1);
    const [job, begun] = [new AbortController(), new AtomicInt32()];
    const calls = Array.from({ length: 30 }, () => act.until(job.signal, "return", begun));
    job.abort();
    await Promise.allSettled(calls);
    await act.until(never, "return", begun);
    expect([begun.load(), started, ended]).toEqual([1, 1, 0]);
  });
});

describe("goroutines that calls have left behind", () => {
  it("survive a cancelled until, whose worker ends after them", async () => {
    GOMAXPROCS(1);
    const echoes = Array.from({ length: 5 }, () => sharedChan<number>());
    for (const [n, ch] of echoes.entries())
      await (n === 0 ? startEcho(ch) : startEcho.until(never, ch));
    const [job, gate] = [new AbortController(), sharedChan<number>()];
    const cancelled = stay.until(job.signal, gate);
    await gate.recv();
    job.abort("enough");
    await expect(cancelled).rejects.toBe("enough");
    for (const ch of echoes) {
      await ch.send(7);
      expect(await ch.recv()).toBe(7);
    }
    await until(() => ended === 1);
    expect(started).toBe(3);
  });

  it("survive a lower GOMAXPROCS", async () => {
    GOMAXPROCS(2);
    const echoes = [sharedChan<number>(), sharedChan<number>()];
    const state = new AtomicInt32();
    await startEcho(echoes[0] as never);
    const long = act("compute", state);
    await until(() => state.load() === -1);
    state.store(0);
    await long;
    await startEcho(echoes[1] as never);
    GOMAXPROCS(1);
    for (const ch of echoes.toReversed()) {
      await quick();
      await ch.send(7);
      expect(await ch.recv()).toBe(7);
    }
    await until(() => ended === 1);
  });
});

it("until serves calls while cancelled ones are stuck in native code", async () => {
  GOMAXPROCS(1);
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const stuck: Socket[] = [];
  for (let n = 0; n < 3; n++) {
    const job = new AbortController();
    const call = stickInNativeCode.until(job.signal, (server.address() as AddressInfo).port);
    stuck.push((await once(server, "connection"))[0]);
    job.abort(new Error("too slow"));
    await expect(call).rejects.toThrow("too slow");
  }
  await act.until(never, "return", new AtomicInt32());
  expect([started, ended]).toEqual([4, 0]);
  for (const socket of stuck) socket.end();
  server.close();
  await until(() => ended === 3);
});
