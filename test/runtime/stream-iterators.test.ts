// Leaving a Node stream: only a real failure of its clean-up is published as suppressed.

import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { Readable } from "node:stream";
import { expect, it, onTestFinished } from "vitest";
import { streamOpener } from "../../src/runtime/waits/stream-iterators.ts";

const failure = new Error("close failed");

it.each([
  { when: "before any read", reads: false, error: failure },
  { when: "during a read", reads: true, error: failure },
  { when: "during a read", reads: true, error: null },
])("a stream that is left $when publishes $error", async ({ reads, error }) => {
  const published: unknown[] = [];
  const listener = (message: unknown) => published.push((message as { error: unknown }).error);
  subscribe("goroutine-kit:suppressed", listener);
  onTestFinished(() => void unsubscribe("goroutine-kit:suppressed", listener));
  const stream = new Readable({ read() {}, destroy: (given, done) => done(error ?? given) });
  const closed = new Promise((resolve) => stream.on("close", resolve));
  const iterator = streamOpener(stream)?.();
  const pending = reads ? iterator?.next() : undefined;
  await Promise.all([iterator?.return?.(), pending, closed]);
  expect(published).toEqual(error === null ? [] : [error]);
});
