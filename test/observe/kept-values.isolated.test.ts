// The flight recorder keeps no value of a program alive.
// @module-tag slow-platform

import { expect, it } from "vitest";
import { map } from "../../src/csp/pipeline/index.ts";
import { chan, go, recv, select, sleep } from "../../src/index.ts";
import { flightRecorder } from "../../src/observe/index.ts";
import { collectGarbage } from "../runtime/garbage.ts";

it.each<[string, (value: object) => Promise<unknown>]>([
  ["that was received", (value) => ((ch) => Promise.all([ch.recv(), ch.send(value)]))(chan())],
  [
    "that was selected",
    (value) => ((ch) => Promise.all([select({ a: recv(ch) }), ch.send(value)]))(chan()),
  ],
  ["that was left in a buffer", (value) => chan(1).send(value)],
  ["of a map", async (value) => await map([value], async (each) => each, { limit: 1 })],
  ["of a goroutine's function", async (value) => go(() => sleep(0).then(() => void value))],
])("a recorder releases a value %s", async (_name, use) => {
  using recorder = flightRecorder();
  const ref = new WeakRef({});
  await use(ref.deref() as object);
  await sleep(5);
  await collectGarbage();
  await collectGarbage();
  expect(ref.deref()).toBeUndefined();
  expect(JSON.parse(recorder.trace()).traceEvents.length).toBeGreaterThan(1);
});
