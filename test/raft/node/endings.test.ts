// The ways in which a node can end. In each, it must answer all callers, close its transport and storage, and report
// the reason.

import { getActiveResourcesInfo } from "node:process";
import { describe, expect, it, vi } from "vitest";
import { NotRunningError, OutcomeUnknownError } from "../../../src/raft/node/errors.ts";
import type { RaftNode } from "../../../src/raft/node/node.ts";
import type { NodeOptions } from "../../../src/raft/node/options.ts";
import {
  announcementAt,
  BrokenSafetyError,
  configurationOf,
} from "../../../src/raft/rules/index.ts";
import {
  encodeCommand,
  type RegisterAnswer,
  Registers,
} from "../../../src/raft/simulation/registers.ts";
import { pause } from "../../../src/raft/simulation/waiting.ts";
import { MemoryDisk, MemoryStorage } from "../../../src/raft/storage/memory.ts";
import { MemoryNetwork } from "../../../src/raft/transport/memory.ts";
import { simulate } from "../../../src/testing/index.ts";
import { spyOnWarnings } from "../../runtime/warnings.ts";
import { bothRafts } from "../both-rafts.ts";

class PlannedError extends Error {}

const fail = () => {
  throw new PlannedError("as planned");
};
const reject = async () => fail();
const command = encodeCommand({ kind: "set", key: "x", value: "1" });

/** A node that is the only voter of its cluster, and a learner that is not started yet. */
class Fixture {
  readonly network = new MemoryNetwork();
  readonly storage = new MemoryStorage(new MemoryDisk());
  readonly machine = new Registers();
  readonly transport = this.network.endpoint(1);
  observe: () => void = () => undefined;
  readonly node: RaftNode<RegisterAnswer>;
  readonly #makeNode: (options: NodeOptions<RegisterAnswer>) => RaftNode<RegisterAnswer>;

  constructor(makeNode: (options: NodeOptions<RegisterAnswer>) => RaftNode<RegisterAnswer>) {
    this.#makeNode = makeNode;
    this.node = makeNode({
      ...this.#common,
      id: 1,
      storage: this.storage,
      transport: this.transport,
      stateMachine: this.machine,
      observer: { turned: () => this.observe() },
    });
  }

  get #common() {
    return {
      bootstrap: configurationOf([1], [2]),
      electionTimeoutMs: 300,
      heartbeatMs: 60,
      snapshotEveryEntries: 5,
      limits: { keptEntries: 0 },
    };
  }

  async lead(): Promise<void> {
    await this.node.start();
    while ((await this.node.status()).role !== "leader") await pause(10);
    await this.node.propose(command);
  }

  /** Starts the learner, which needs a snapshot. */
  async learn(): Promise<void> {
    const learner = this.#makeNode({
      ...this.#common,
      id: 2,
      storage: new MemoryStorage(new MemoryDisk()),
      transport: this.network.endpoint(2),
      stateMachine: new Registers(),
    });
    await learner.start();
    await pause(1_000);
    await learner.stop();
  }

  /** Makes a node of another cluster, which has a storage and a transport of its own unless `options` has them. */
  second(options: Partial<NodeOptions<RegisterAnswer>>): RaftNode<RegisterAnswer> {
    return this.#makeNode({
      ...this.#common,
      id: 1,
      storage: new MemoryStorage(new MemoryDisk()),
      transport: new MemoryNetwork().endpoint(1),
      stateMachine: new Registers(),
      ...options,
    });
  }

  /** Proposes enough commands for a snapshot. Ignores errors, since the node may end. */
  async snapshot(): Promise<void> {
    for (let n = 0; n < 12; n++) await this.node.propose(command).catch(() => undefined);
  }
}

/** The outcome of a request. Every request must have one. */
type Outcome = "answered" | Error;

function requestsTo(node: RaftNode<RegisterAnswer>): Record<string, Promise<unknown>> {
  return {
    propose: node.propose(command),
    read: node.read(() => 1),
    change: node.changeMembership([{ kind: "addLearner", node: 3 }]),
    transfer: node.transferLeadership(1),
    status: node.status(),
    applied: node.applied(1_000_000),
  };
}

async function outcomesOf(
  requests: Record<string, Promise<unknown>>,
): Promise<Map<string, Outcome>> {
  const outcomes = new Map<string, Outcome>();
  for (const [name, request] of Object.entries(requests))
    outcomes.set(
      name,
      await request.then(
        (): Outcome => "answered",
        (error: Error) => error,
      ),
    );
  return outcomes;
}

interface Ending {
  readonly name: string;
  readonly reason: (abstract new (...args: never[]) => Error) | null;
  readonly end: (fixture: Fixture) => Promise<unknown> | void;
}

const endings: readonly Ending[] = [
  { name: "is stopped", reason: null, end: ({ node }) => node.stop() },
  {
    name: "cannot write",
    reason: PlannedError,
    end: (fixture) => {
      fixture.storage.writeNow = () => false;
      fixture.storage.write = reject;
      return fixture.snapshot();
    },
  },
  {
    name: "cannot write within a turn",
    reason: PlannedError,
    end: (fixture) => {
      fixture.storage.writeNow = fail;
      return fixture.snapshot();
    },
  },
  {
    name: "cannot save a snapshot",
    reason: PlannedError,
    end: (fixture) => {
      fixture.storage.saveSnapshot = reject;
      return fixture.snapshot();
    },
  },
  {
    name: "cannot purge its log",
    reason: PlannedError,
    end: (fixture) => {
      fixture.storage.purge = reject;
      return fixture.snapshot();
    },
  },
  {
    name: "cannot read a chunk of its snapshot",
    reason: PlannedError,
    end: async (fixture) => {
      await fixture.snapshot();
      fixture.storage.readChunk = reject;
      await fixture.learn();
    },
  },
  {
    name: "has a state machine that fails to apply a command",
    reason: PlannedError,
    end: (fixture) => {
      spyOnWarnings();
      fixture.machine.apply = fail;
      return fixture.snapshot();
    },
  },
  {
    name: "has a state machine that fails to capture its state",
    reason: PlannedError,
    end: (fixture) => {
      fixture.machine.capture = fail;
      return fixture.snapshot();
    },
  },
  {
    name: "has a state machine that fails to encode its state",
    reason: PlannedError,
    end: (fixture) => {
      fixture.machine.capture = () => fail;
      return fixture.snapshot();
    },
  },
  {
    name: "has an observer that fails",
    reason: PlannedError,
    end: (fixture) => {
      fixture.observe = fail;
      return fixture.snapshot();
    },
  },
  {
    name: "hears from another leader of its term",
    reason: BrokenSafetyError,
    end: async ({ node, network, storage }) => {
      const { term } = await node.status();
      // The node would ignore the leader of another origin.
      const origin = announcementAt((await storage.load()).entries, 0)?.origin;
      const otherLeader = network.endpoint(3);
      await otherLeader.open({ deliver: () => undefined, unreachable: () => undefined });
      otherLeader.send({
        kind: "heartbeat",
        from: 3,
        to: 1,
        term,
        commit: 0,
        round: 1,
        sentMs: 0,
        origin,
      });
    },
  },
  {
    name: "cannot close its storage",
    reason: PlannedError,
    end: ({ node, storage }) => {
      storage.close = reject;
      return node.stop().catch(() => undefined);
    },
  },
];

describe.each(bothRafts)("a node in %s", (_name, makeNode) => {
  const run = (body: (fixture: Fixture) => Promise<void>) =>
    simulate(3, () => body(new Fixture(makeNode)), { leaks: "fail", maxTimeMs: 60_000 });

  it.each(endings)(
    "that $name answers all callers, closes its transport and storage, and reports the reason",
    ({ reason, end }) =>
      run(async (fixture) => {
        const { node, network } = fixture;
        await fixture.lead();
        const ended = node.ended().then(
          () => null,
          (error: Error) => error,
        );
        const waiting = outcomesOf({ applied: node.applied(1_000_000) });
        await end(fixture);
        const why = await ended;
        if (reason === null) expect(why).toBeNull();
        else expect(why).toBeInstanceOf(reason);
        expect((await waiting).get("applied")).toBeInstanceOf(NotRunningError);

        for (const [name, outcome] of await outcomesOf(requestsTo(node))) {
          expect(outcome, name).toBeInstanceOf(NotRunningError);
          expect((outcome as Error).cause, name).toBe(why ?? undefined);
        }
        await network.endpoint(1).open({ deliver: () => undefined, unreachable: () => undefined });
        if (why === null) await node.stop();
        else await expect(node.stop()).rejects.toBe(why);
      }),
  );

  it("reports an unknown outcome to waiting callers if its disk fails", () =>
    run(async (fixture) => {
      await fixture.lead();
      fixture.storage.writeNow = () => false;
      fixture.storage.write = reject;
      const { propose, applied, change } = Object.fromEntries(
        await outcomesOf(requestsTo(fixture.node)),
      );
      expect(propose).toBeInstanceOf(OutcomeUnknownError);
      expect(change).toBeInstanceOf(OutcomeUnknownError);
      expect(applied).toBeInstanceOf(NotRunningError);
      await expect(fixture.node.ended()).rejects.toBeInstanceOf(PlannedError);
    }));

  it.each(["load", "readSnapshot"] as const)("does not start if its storage fails to %s", (what) =>
    run(async ({ node, storage }) => {
      storage[what] = reject;
      await expect(node.start()).rejects.toBeInstanceOf(PlannedError);
      await expect(node.ended()).rejects.toBeInstanceOf(PlannedError);
      await expect(node.status()).rejects.toBeInstanceOf(NotRunningError);
    }),
  );

  it.each(["transport", "storage"] as const)(
    "goes on if another fails to start with its %s",
    (part) =>
      run(async (fixture) => {
        await fixture.lead();
        const close = vi.spyOn(fixture[part], "close");
        const second = fixture.second({ [part]: fixture[part], limits: { keptEntries: -1 } });
        await expect(second.start()).rejects.toThrow("keptEntries");
        expect(close).not.toHaveBeenCalled();
        await fixture.node.propose(command);
        await fixture.node.stop();
      }),
  );

  it("leaves no timer, which would keep the process alive, if its transport does not open", async () => {
    const timers = () => getActiveResourcesInfo().filter((each) => each === "Timeout").length;
    const before = timers();
    const { node, transport } = new Fixture(makeNode);
    transport.open = reject;
    await expect(node.start()).rejects.toBeInstanceOf(PlannedError);
    expect(timers()).toBe(before);
  });

  it("takes no requests while it starts", () =>
    run(async ({ node }) => {
      const started = node.start();
      for (const [name, outcome] of await outcomesOf(requestsTo(node))) {
        expect(outcome, name).toBeInstanceOf(NotRunningError);
        expect((outcome as Error).message, name).toBe("node 1 is not started");
      }
      await started;
      expect((await node.status()).role).toBe("follower");
      await node.stop();
    }));

  it("ends if it is stopped while it starts", () =>
    run(async ({ node }) => {
      const started = node.start();
      await node.stop();
      await started;
      await expect(node.status()).rejects.toBeInstanceOf(NotRunningError);
    }));
});
