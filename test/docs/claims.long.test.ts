// Sentences of the guides about all functions of a kind, each tested from a table of those functions.

import { EventEmitter } from "node:events";
import { describe, expect, it } from "vitest";
import * as events from "../../src/csp/interop/events.ts";
import * as streams from "../../src/csp/interop/streams.ts";
import * as pipeline from "../../src/csp/pipeline/index.ts";
import * as kit from "../../src/index.ts";
import { spyOnWarnings } from "../runtime/warnings.ts";

const never = () => new Promise<never>(() => {});
const quiet = () => kit.chan<number>();

describe("an option that a function does not know causes one warning", () => {
  const options = { colour: 1 } as object;
  const buffer = { ...options, capacity: 1, overflow: "fail" } as const;

  it.each<[string, () => unknown]>([
    ["map", () => pipeline.map([], never, { ...options, limit: 1 })],
    ["mapUnordered", () => pipeline.mapUnordered([], never, { ...options, limit: 1 })],
    ["retry", () => pipeline.retry(() => 1, options)],
    ["broadcast", () => pipeline.broadcast([], options).stop()],
    ["withLock", () => kit.withLock(new kit.Semaphore(1), () => 1, options)],
    ["fromAsyncIterable", () => events.fromAsyncIterable(quiet(), options).stop()],
    ["fromEmitter", () => events.fromEmitter(new EventEmitter(), "data", buffer).stop()],
    ["fromEventTarget", () => events.fromEventTarget(new EventTarget(), "data", buffer).stop()],
    ["fromReadableStream", () => streams.fromReadableStream(new ReadableStream(), options).stop()],
    ["toReadableStream", () => streams.toReadableStream(quiet(), options).cancel()],
    ["toWritableStream", () => streams.toWritableStream(quiet(), options).close()],
  ])("%s", async (name, call) => {
    const warn = spyOnWarnings();
    await call();
    await call();
    expect(warn.mock.calls).toEqual([
      [
        expect.stringContaining(`${name}: the option "colour" is unknown`),
        { code: "GOROUTINE_KIT_UNKNOWN_OPTION" },
      ],
    ]);
  });
});
