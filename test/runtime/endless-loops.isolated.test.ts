// A loop that repeats an operation, and ignores how it ends, must not keep timers and I/O from running.

import { readFileSync } from "node:fs";
import { setImmediate as nextTurn } from "node:timers/promises";
import { describe, expect, it, onTestFinished } from "vitest";
import type { Parked } from "../../src/gen.ts";
import { background, chan, go, sleep, WaitGroup } from "../../src/index.ts";
import { exploreAll, StepLimitError, simulate } from "../../src/testing/index.ts";
import { inGenerator } from "../csp/pipeline/consumers.ts";
import { awaited, Setup, yielded } from "./blocking-operations.ts";
import { endlessLoop, letsEventLoopTurn } from "./endless-loop.ts";
import { awaitedOutcomes, type Row, yieldedOutcomes } from "./immediate-outcomes.ts";

const ended = AbortSignal.abort();

/** Makes rows of a table of blocking operations: each is cancelled, or gets a wrong cancel, or can complete. */
function rowsOf<Result>(table: Record<string, (cancel: never, setup: Setup) => Result>) {
  return Object.entries(table).flatMap(([name, call]): [string, Row<Result>][] => {
    const row = (cancel: unknown) => () => () => call(cancel as never, new Setup("ready"));
    const waitsAnyway = /Chan#|^(gen\.)?(send|recv|recvOk|range|select|sleep)\b|Cond/.test(name);
    const ready: [string, Row<Result>][] = waitsAnyway
      ? []
      : [[`${name}, ready`, row(background())]];
    return [[`${name}, cancelled`, row(ended)], ...ready];
  });
}

const awaitedRows = [...rowsOf(awaited), ...Object.entries(awaitedOutcomes)];
const yieldedRows = [...rowsOf(yielded), ...Object.entries(yieldedOutcomes)];

describe("the event loop turns in a loop of", () => {
  it.each(awaitedRows)("%s", async (_name, row) => {
    expect(await letsEventLoopTurn(await row())).toBe(true);
  });

  it.each(yieldedRows)("%s, in a generator", async (_name, row) => {
    const call = await row();
    const hasTurned = await inGenerator(function* () {
      const loop = endlessLoop();
      while (loop.goesOn()) {
        const operation: Iterable<Parked> = call();
        try {
          yield* operation;
        } catch {}
      }
      return loop.hasTurned();
    });
    expect(hasTurned).toBe(true);
  });
});

it("the tables have every public function and method that returns something to wait for", () => {
  const hasRow = (name: string) =>
    [...awaitedRows, ...yieldedRows].some(
      ([row]) => row.split(/[, ]/)[0]!.replace(/^\w+\./, "") === name,
    );
  const missing: string[] = [];
  for (const entry of [
    "goroutine-kit",
    "gen",
    "pipeline",
    "parallel",
    "threading",
    "threading-os",
    "ts-chan",
    "raft",
    "raft-kv",
  ]) {
    const report = readFileSync(new URL(`../api/report/${entry}.api.md`, import.meta.url), "utf8");
    let owner = "";
    for (const line of report.replaceAll(/^ *\/\/ @internal.*\r?\n.*/gm, "").split(/\r?\n/)) {
      owner =
        /^(?:\w+ )*(?:class|interface) ([a-zA-Z]+)/.exec(line)?.[1] ??
        (/^\S/.test(line) ? "" : owner);
      const name =
        /^(?:export function | {4}(?:abstract )?)(\w+|\[Symbol\.\w+\])[<(].*\): (?:Promise|Operation|Stream|ChannelIterator)\b/.exec(
          line,
        )?.[1];
      const full = owner === "" ? name : `${ALIASES[owner] ?? owner}#${name}`;
      if (name !== undefined && !hasRow(full!)) missing.push(full!);
    }
  }
  expect([...new Set(missing)].sort()).toEqual(WITHOUT_ROW.toSorted());
});

const ALIASES: Record<string, string> = {
  RecvChan: "Chan",
  SendChan: "Chan",
  Locker: "Mutex",
  SharedLocker: "SharedMutex",
  Lockable: "Lock",
  Executor: "ThreadPoolExecutor",
};
const WITHOUT_ROW = [
  // These begin or leave a loop.
  "Chan#[Symbol.asyncIterator]",
  "ChannelIterator#[Symbol.asyncIterator]",
  "ChannelIterator#return",
  // A thread calls these, once.
  "OsThread#run",
  "Timer#run",
  // These belong to the start and the end of a server.
  "KvServer#ended",
  "KvServer#handOver",
  "KvServer#start",
  "KvServer#stop",
];

describe("an operation that fails without waiting", () => {
  it("fails within a microtask, although the time slice is over", async () => {
    for (const _ of [1, 2, 3]) await nextTurn(); // ends the run of an earlier test
    const full = chan<number>(1);
    let isPostponed = false;
    while (!isPostponed) {
      isPostponed = true;
      const sent = full.send(0).then(() => (isPostponed = false));
      full.tryRecv();
      await Promise.resolve();
      onTestFinished(() => sent.then(() => {}));
    }
    const first = await Promise.race([chan().recv(ended), Promise.resolve("later")]).catch(
      () => "failure",
    );
    expect(first).toBe("failure");
  });

  it("adds no schedule to an exploration", async () => {
    const schedulesWith = async (failures: number) => {
      const { schedules } = await exploreAll(async () => {
        const group = new WaitGroup();
        for (const _ of [1, 2, 3])
          group.go(async () => {
            await Promise.allSettled(Array.from({ length: failures }, () => chan().recv(ended)));
          });
        await group.wait();
      });
      return schedules;
    };
    expect(await schedulesWith(20)).toBe(await schedulesWith(1));
  });

  it("reaches the limit on the steps of a simulation if a loop repeats it", async () => {
    const program = async () => {
      go(async () => {
        for (let n = 0; n < 10_000; n++) await sleep(1, ended).catch(() => {});
      });
      await sleep(1);
    };
    await expect(simulate(1, program, { maxSteps: 1000 })).rejects.toBeInstanceOf(StepLimitError);
  });
});
