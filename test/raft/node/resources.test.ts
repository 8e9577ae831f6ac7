// A node closes its transport and its storage when it ends, however its start has gone, and whichever nodes have had them
// before. But if it has never run, it spares those that another node is using.

import * as fc from "fast-check";
import { describe, expect, it, vi } from "vitest";
import { sleep } from "../../../src/index.ts";
import { configurationOf } from "../../../src/raft/rules/index.ts";
import { MemoryDisk, MemoryStorage } from "../../../src/raft/storage/memory.ts";
import { simulate } from "../../../src/testing/index.ts";
import { Future } from "../../../src/threading/index.ts";
import { bothRafts, type NewNode } from "../both-rafts.ts";

const ignore = () => {};
const fail = () => {
  throw new Error("as planned");
};

/** A transport or a storage that any number of nodes can use, even after it was closed. Its closes take time. */
function reusable(failsToClose: boolean) {
  const part = {
    closes: 0,
    expectedCloses: 0,
    async close() {
      await sleep(1);
      part.closes++;
      if (failsToClose) fail();
    },
    open: vi.fn<() => Promise<unknown>>(),
    send: ignore,
    load: vi.fn<() => Promise<unknown>>(),
    readSnapshot: vi.fn<() => Promise<unknown>>(),
    write: async () => {},
    saveSnapshot: fail,
    readChunk: fail,
    purge: fail,
  };
  return part;
}

type Part = ReturnType<typeof reusable>;

const faults = ["load", "readSnapshot", "restore", "limits", "open", "crash"] as const;

/** The life of one node, in steps. It waits for its storage and then for its transport, so that others can overtake it. */
class Life {
  state: "new" | "loading" | "opening" | "running" | "ended" = "new";
  /** The closes of its two parts when `start`, `stop` or `ended` first reported its end. */
  closesAtEnd: number[] | undefined;
  hasRun = false;
  readonly parts: readonly [transport: Part, storage: Part];
  readonly #node;
  readonly #fault;
  readonly #loaded = new Future<void>();
  readonly #opened = new Future<void>();
  #isStopped = false;
  #crashes = false;

  constructor(newNode: NewNode, parts: [Part, Part], fault: (typeof faults)[number]) {
    this.parts = parts;
    this.#fault = fault;
    this.#node = newNode({
      id: 1,
      bootstrap: configurationOf([1, 2]),
      electionTimeoutMs: 60_000,
      heartbeatMs: 6_000,
      transport: parts[0] as never,
      storage: parts[1] as never,
      stateMachine: { apply: ignore, capture: fail, restore: fail },
      limits: fault === "limits" ? { keptEntries: -1 } : {},
      observer: { turned: () => void (this.#crashes && fail()) },
    });
    this.#node.ended().then(this.#noteEnd, this.#noteEnd);
  }

  readonly #noteEnd = () => (this.closesAtEnd ??= this.parts.map(({ closes }) => closes));

  get isUser(): boolean {
    return this.state !== "new" && this.state !== "ended";
  }

  /** Lets the node take its next step, at which it may fail. */
  advance(): void {
    const [[transport, storage], fault] = [this.parts, this.#fault];
    const after = (turn: Future<void>, step: string, result?: () => unknown) => () =>
      turn.result().then(fault === step ? fail : result);
    if (this.state === "new") {
      const load = () => new MemoryStorage(new MemoryDisk()).load();
      storage.load.mockImplementation(after(this.#loaded, "load", load));
      this.#node.start().catch(this.#noteEnd);
      this.state = fault === "limits" ? "ended" : "loading";
    } else if (this.state === "loading") {
      const snapshot = () => (fault === "restore" ? { description: { index: 1 } } : null);
      storage.readSnapshot.mockImplementation(after(this.#loaded, "readSnapshot", snapshot));
      transport.open.mockImplementation(after(this.#opened, "open"));
      this.#loaded.setResult();
      this.state = fault === "open" || fault === "crash" ? "opening" : "ended";
    } else if (this.state === "opening") {
      this.#opened.setResult();
      this.hasRun = fault !== "open";
      this.state = this.hasRun && !this.#isStopped ? "running" : "ended";
    } else if (this.state === "running") {
      this.#crashes = true;
      this.#node.read(ignore).catch(ignore);
      this.state = "ended";
    } else this.#node.start().catch(ignore);
  }

  stop(): void {
    this.#isStopped = true;
    this.#node.stop().then(this.#noteEnd, this.#noteEnd);
    if (this.state === "new" || this.state === "running") this.state = "ended";
  }
}

const plan = fc.record({
  transport: fc.nat(1),
  storage: fc.nat(1),
  fault: fc.oneof(fc.constantFrom(...faults), fc.constant("crash" as const)),
});
const step = fc.record({
  node: fc.nat(3),
  action: fc.constantFrom("advance", "advance", "advance", "stop"),
});
const scripts = fc.record({
  failsToClose: fc.array(fc.boolean(), { minLength: 4, maxLength: 4 }),
  plans: fc.array(plan, { minLength: 1, maxLength: 4 }),
  steps: fc.array(step, { maxLength: 20, size: "max" }),
});

describe.each(bothRafts)("nodes in %s", (_name, newNode) => {
  it("close each part once before they end, unless they have not run and another node uses it", () =>
    fc.assert(
      fc.property(scripts, ({ failsToClose, plans, steps }) =>
        simulate(1, async () => {
          const parts = failsToClose.map(reusable);
          const lives = plans.map(
            ({ transport, storage, fault }) =>
              new Life(newNode, [parts[transport], parts[2 + storage]] as [Part, Part], fault),
          );
          const take = async (life: Life, action: "advance" | "stop") => {
            const hadEnded = life.state === "ended";
            life[action]();
            await sleep(10);
            if (!hadEnded && life.state === "ended") {
              for (const part of life.parts) {
                const isUsed = lives.some((other) => other.isUser && other.parts.includes(part));
                if (life.hasRun || !isUsed) part.expectedCloses++;
              }
              expect(life.closesAtEnd).toEqual(life.parts.map((part) => part.expectedCloses));
            }
            for (const part of parts) expect(part.closes).toBe(part.expectedCloses);
          };
          for (const { node, action } of steps)
            await take(lives[node % lives.length] as Life, action);
          for (const life of lives) while (life.state !== "ended") await take(life, "advance");
        }),
      ),
      { numRuns: 300 },
    ));
});
