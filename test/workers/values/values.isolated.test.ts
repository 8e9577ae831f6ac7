// Sending values to other threads: every way to do so, for goroutines and Python's threads, supports the same values.
// @module-tag slow-platform

import { afterAll, describe, expect, it } from "vitest";
import { sharedChan, shutdown, transfer } from "../../../src/csp/parallel/index.ts";
import { OsThread, ProcessPoolExecutor, SharedQueue } from "../../../src/threading/os/index.ts";
import { type Case, table } from "./cases.ts";
import * as goroutines from "./goroutines.ts";
import * as threads from "./threads.ts";

const pool = new ProcessPoolExecutor({ maxWorkers: 1 });
afterAll(async () => {
  await shutdown();
  await pool.shutdown();
});

/** The ways to another thread. Each sends a value and returns the description that `inspect` gives there. */
const routes: Readonly<Record<string, (value: object) => Promise<unknown>>> = {
  "an argument of a parallel function": (value) => goroutines.inspectCall(value),
  "the result of a parallel function": async (value) => {
    const returned = await goroutines.transferBack(value);
    return goroutines.inspectCall(
      returned instanceof MessagePort ? transfer(returned, [returned]) : returned,
    );
  },
  "a shared channel with an async receiver": async (value) => {
    const channel = sharedChan<unknown>(1);
    const description = goroutines.inspectReceived(channel, "async");
    await channel.send(value);
    return description;
  },
  "a shared channel with a blocking receiver": async (value) => {
    const channel = sharedChan<unknown>();
    const description = goroutines.inspectReceived(channel, "blocking");
    await channel.send(value);
    return description;
  },
  "an argument of a process pool": (value) => pool.submit(threads.inspectCall, value).result(),
};

describe.each(Object.entries(routes))("%s supports", (_route, send) => {
  it.each(table)("%s", async (_name, { make, description, check }: Case) => {
    const value = make();
    expect(await send(value)).toBe(description);
    await check?.(value as never);
  });
});

// One thread receives all values, because threads take a while to start.
describe("an OsThread receives every kind of value", { tags: "slow-platform" }, () => {
  const descriptions = new SharedQueue<string>();

  const expected = table.map(([, { description }]) => description);

  /** Returns the descriptions of `values` by the thread, and checks their effects here. */
  async function received(values: readonly object[]): Promise<string[]> {
    const all: string[] = [];
    for (const [index, [, { check }]] of table.entries()) {
      all.push(await descriptions.get());
      await check?.(values[index] as never);
    }
    return all;
  }

  it("as arguments", async () => {
    const values = table.map(([, { make }]) => make());
    const thread = new OsThread({
      target: threads.inspectArguments,
      args: [descriptions, ...values],
    });
    thread.start();
    expect(await received(values)).toEqual(expected);
    await thread.join();
  });

  it.each(["put", "putSync"] as const)("from a SharedQueue, by %s", async (put) => {
    const queue = new SharedQueue<unknown>();
    const thread = new OsThread({
      target: threads.inspectQueued,
      args: [descriptions, queue, table.length],
    });
    thread.start();
    const values = table.map(([, { make }]) => make());
    for (const value of values) await queue[put](value);
    expect(await received(values)).toEqual(expected);
    await thread.join();
  });
});
