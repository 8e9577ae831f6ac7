// Work that grows with the store, its audience or the user's code gives way to the event loop. A clock that only the
// work advances makes the time slices countable.
// @module-tag slow-platform

import { buffer } from "node:stream/consumers";
import { expect, it, onTestFinished, vi } from "vitest";
import { sendChanges } from "../../../src/extras/kv/server/watches.ts";
import { encodeCommand, type KvAnswer } from "../../../src/extras/kv/store/commands.ts";
import { KvStore } from "../../../src/extras/kv/store/store.ts";
import { newNode } from "../../../src/raft/csp/index.ts";
import { Application, emptyWork } from "../../../src/raft/node/application.ts";
import { MemoryDisk, MemoryStorage, wholeState } from "../../../src/raft/storage/memory.ts";
import { WorkQueue } from "../../../src/raft/storage/work-slice.ts";
import { bothRafts } from "../../raft/both-rafts.ts";
import { ServerCluster } from "./servers.ts";

const clock = vi.hoisted(() => ({ stoppedMs: null as number | null }));
vi.mock("../../../src/runtime/time/clock.ts", async (original) => {
  const real = await original<typeof import("../../../src/runtime/time/clock.ts")>();
  return { ...real, monotonicNow: () => clock.stoppedMs ?? real.monotonicNow() };
});

/** Stops the clock. Each `step` takes 2 ms; `most` is the largest number of them in one time slice. */
function countSteps() {
  clock.stoppedMs = performance.now();
  onTestFinished(() => {
    clock.stoppedMs = null;
  });
  let inSlice = 0;
  const steps = {
    all: 0,
    most: 0,
    step() {
      clock.stoppedMs = (clock.stoppedMs ?? 0) + 2;
      if (inSlice === 0) setImmediate(() => (inSlice = 0));
      steps.all++;
      steps.most = Math.max(steps.most, ++inSlice);
    },
  };
  return steps;
}

const times = <T>(count: number, make: (at: number) => T) =>
  Promise.all(Array.from({ length: count }, (_, at) => make(at)));

function setting(key: string, bytes: number, session: number | null = null, serial = 1) {
  return encodeCommand({
    kind: "change",
    session: session === null ? null : { session, serial, firstUnacknowledged: serial },
    operation: { kind: "set", key, value: new Uint8Array(bytes), condition: null },
  });
}

async function start(makeNode = newNode) {
  const cluster = await ServerCluster.start(makeNode, 1);
  onTestFinished(() => cluster.stopAll());
  await cluster.client().set("a", "1");
  return { cluster, server: await cluster.leader() };
}

it("a work queue runs its steps in order, a few in each time slice, and passes on their errors", async () => {
  const [steps, queue, order] = [countSteps(), new WorkQueue(), [] as number[]];
  const done = times(30, (at) => queue.run(() => order.push(at) && steps.step()));
  await expect(queue.run(() => JSON.parse("{"))).rejects.toThrow(SyntaxError);
  await done;
  expect(order).toEqual([...Array(30).keys()]);
  expect(steps.most).toBeLessThanOrEqual(6);
});

it.each(["backups", "snapshots"])("%s give way to a reader that never waits", async (kind) => {
  const store = new KvStore();
  for (let index = 1; index <= 60_000; index++) store.apply(setting(`${index}`, 1), index);
  const steps = countSteps();
  const { fromCharCode } = String;
  let keys = 0;
  // Each frame has 4,096 keys, which are decoded from their slab.
  String.fromCharCode = (...units) => {
    if (++keys % 4_096 === 0) steps.step();
    return fromCharCode(...units);
  };
  onTestFinished(() => {
    String.fromCharCode = fromCharCode;
  });
  if (kind === "backups") await times(4, () => wholeState(store.copy().state));
  else await wholeState(store.capture()());
  expect(steps.all).toBeGreaterThanOrEqual(14);
  expect(steps.most).toBeLessThanOrEqual(6);
});

it.each(["list", "get"] as const)("many reads by %s take several time slices", async (method) => {
  const { cluster, server } = await start();
  const [client, steps] = [cluster.client(), countSteps()];
  const read = server.store[method].bind(server.store) as (...args: unknown[]) => never;
  vi.spyOn(server.store, method).mockImplementation((...args: unknown[]) => {
    steps.step();
    return read(...args);
  });
  await times(60, () => client[method]("a"));
  const { service } = server;
  await times(60, () =>
    method === "get"
      ? service.get("a", "local")
      : service.read(service.pageQuery("", "", 9), "local"),
  );
  expect(steps.all).toBe(120);
  expect(steps.most).toBeLessThanOrEqual(6);
});

it("one change for many watches takes several time slices", async () => {
  const [store, steps] = [new KvStore(), countSteps()];
  const sent = times(100, () => {
    const feed = store.watch({ key: "a" });
    return sendChanges(feed, () => {
      steps.step();
      feed.end();
      return null;
    });
  });
  store.apply(setting("a", 1), 1);
  await sent;
  expect(steps.all).toBe(100);
  expect(steps.most).toBeLessThanOrEqual(6);
});

it.each(bothRafts)(
  "with %s, slow commands and queries take several time slices",
  async (_, makeNode) => {
    const { server } = await start(makeNode);
    const { node, store } = server;
    const [steps, apply] = [countSteps(), store.apply.bind(store)];
    // The scheduler of goroutines reads the real clock.
    const slowStep = () => {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 6);
      for (let ms = 0; ms < 6; ms += 2) steps.step();
    };
    vi.spyOn(store, "apply").mockImplementation((command, index) => {
      slowStep();
      return apply(command, index);
    });
    const answers = await times(60, (at) => node.propose(setting(`${at}`, 1)));
    const versions = answers.map((answer) => answer.kind === "done" && answer.version);
    expect(versions).toEqual(answers.map((_answer, at) => store.get(`${at}`)?.version));
    // These reads wait for one index together.
    const reads = Array.from({ length: 60 }, () => ({
      readIndex: 0,
      read: {
        query: slowStep,
        consistency: "quorum" as const,
        reply: { settled: false, resolve() {}, reject() {} },
      },
    }));
    const limits = { snapshotEveryEntries: 99, snapshotEveryBytes: 99 };
    const application = new Application(store, new MemoryStorage(new MemoryDisk()), limits);
    const work = { ...emptyWork<KvAnswer>(), reads };
    application.carryOutNow(work);
    await application.carryOut(work);
    expect(steps.all / 3).toBe(120);
    expect(steps.most / 3).toBeLessThan(20);
  },
);

it("a snapshot has the sessions of its moment, although they are encoded later", async () => {
  const store = new KvStore();
  store.apply(encodeCommand({ kind: "open" }), 1);
  store.apply(setting("a", 1, 1, 1), 2);
  const first = store.capture();
  store.apply(setting("a", 1, 1, 2), 3);
  const second = store.capture();
  store.apply(setting("a", 1, 1, 3), 4);
  for (const [serial, encode] of [first, second].entries()) {
    const restored = new KvStore();
    await restored.restore(await buffer(encode()));
    const answered = [1, 2, 3].filter((each) =>
      restored.hasAnswered({ session: 1, serial: each, firstUnacknowledged: 0 }),
    );
    expect(answered).toEqual([serial + 1]);
  }
});

it.each([
  [200, 400_000],
  [20_000, 2_000],
  [100_000, 1],
])("a batch of %i changes of %i bytes does not end a reader that waited", async (count, bytes) => {
  countSteps();
  const store = new KvStore();
  const feed = store.watch({ prefix: "" }).shared();
  const first = feed.next();
  const command = setting("a", bytes);
  for (let index = 1; index <= count; index++) store.apply(command, index);
  let { version } = (await first).value;
  while (version < count && (await feed.next()).value.version === version + 1) version++;
  expect(version).toBe(count);
});

it("a reader that stays behind after a batch is ended", async () => {
  const [store, steps] = [new KvStore(), countSteps()];
  const feed = store.watch({ prefix: "" });
  const first = feed.next();
  const command = setting("a", 400_000);
  for (let index = 1; index <= 200; index++) {
    for (let ms = 0; ms < 10; ms += 2) steps.step();
    store.apply(command, index);
  }
  await first;
  await expect(feed.next()).rejects.toMatchObject({ name: "WatchLaggedError" });
});
