// An object that lives on does not keep a value alive that has passed through it.
// @module-tag slow-platform

import { afterAll, expect, it, onTestFinished } from "vitest";
import { fromAsyncIterable } from "../../../src/csp/interop/events.ts";
import { GOMAXPROCS, sharedChan, shutdown } from "../../../src/csp/parallel/index.ts";
import {
  batch,
  debounce,
  map,
  mapUnordered,
  merge,
  type Stream,
  throttle,
} from "../../../src/csp/pipeline/index.ts";
import { chan, go, recv, select, singleflight } from "../../../src/index.ts";
import { Queue, ThreadPoolExecutor } from "../../../src/threading/index.ts";
import { ProcessPoolExecutor } from "../../../src/threading/os/index.ts";
import { collectGarbage } from "../../runtime/garbage.ts";
import { resolveTo } from "../../threading/os/calls.ts";
import { echo } from "./functions.ts";

afterAll(shutdown);

/** Passes a value through an object, and returns what comes out. */
type Pass = (value: object) => Promise<unknown>;

function through(stage: (source: AsyncIterable<object>) => Pick<Stream<unknown>, "recv">): Pass {
  const source = chan<object>(1);
  const out = stage(source);
  return (value) => source.send(value).then(() => out.recv());
}

function submitTo(pool: ThreadPoolExecutor | ProcessPoolExecutor): Pass {
  onTestFinished(() => pool.shutdown());
  return (value) => pool.submit(resolveTo, value).result();
}

const ways: Record<string, () => Pass> = {
  select:
    (ch = chan<object>()) =>
    (value) =>
      Promise.all([select({ in: recv(ch) }), ch.send(value)]),
  generator:
    (ch = chan<object>()) =>
    (value) => {
      go(function* () {
        yield* recv(ch);
      });
      return ch.send(value).then(() => value);
    },
  sharedChan:
    (ch = sharedChan<object>(1)) =>
    (value) =>
      ch.send(value).then(() => ch.recv()),
  singleflight:
    (group = new singleflight.Group()) =>
    (value) =>
      group.do("key", () => value),
  Queue:
    (queue = new Queue<object>()) =>
    (value) =>
      queue.put(value).then(() => queue.get()),
  ThreadPoolExecutor: () => submitTo(new ThreadPoolExecutor({ maxWorkers: 2 })),
  ProcessPoolExecutor: () => submitTo(new ProcessPoolExecutor({ maxWorkers: 1 })),
  parallel: () => echo,
  until:
    ({ signal } = new AbortController()) =>
    (value) =>
      Promise.all([echo.until(signal, 1), echo.until(signal, value)]).then(([, queued]) => queued),
  map: () => through((source) => map(source, async (value) => value, { limit: 4 })),
  mapUnordered: () => through((source) => mapUnordered(source, (value) => value, { limit: 4 })),
  batch: () => through((source) => batch(source, 1)),
  merge: () => through((source) => merge([source])),
  throttle: () => through((source) => throttle(source, 0)),
  debounce: () => through((source) => debounce(source, 0)),
  fromAsyncIterable: () => through((source) => fromAsyncIterable(source).channel),
};

it.each(Object.entries(ways))("%s", async (_name, make) => {
  GOMAXPROCS(1);
  const pass = make();
  const used: WeakRef<object>[] = [];
  const use = async (value = {}) =>
    used.push(new WeakRef(value), new WeakRef((await pass(value)) as object));
  for (let n = 0; n < 6; n++) await use();
  for (let n = 0; n < 2; n++) await collectGarbage();
  expect(used.filter((each) => each.deref() !== undefined).length).toBe(0);
  await use();
});
