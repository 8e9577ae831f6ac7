// `transferLeadership(null)` on a leader that has just been elected, and has had no answer from a follower yet.

import { describe, expect, it } from "vitest";
import { chan, now, since, sleep } from "../../../src/index.ts";
import {
  configurationOf,
  NoSuccessorError,
  NotLeaderError,
  NotRunningError,
  type RaftNode,
} from "../../../src/raft/node/index.ts";
import { MemoryDisk, MemoryStorage } from "../../../src/raft/storage/index.ts";
import { MemoryNetwork, reliableNetwork } from "../../../src/raft/transport/index.ts";
import { explore } from "../abandoning.ts";
import { bothRafts } from "../both-rafts.ts";

const TIMEOUT_MS = 1000;
const HEARTBEAT_MS = 100;

async function underSeeds(program: () => Promise<void>): Promise<void> {
  await explore(12, program);
}

describe.each(bothRafts)("a new leader of %s", (_name, newNode) => {
  /** Starts the nodes `up` of `size` voters, calls `act` in the first leader's `onLeaderChange`, and waits for its outcome. */
  async function elect(
    size: number,
    up: number[],
    act: (leader: RaftNode<void>, network: MemoryNetwork) => Promise<unknown>,
  ) {
    const network = new MemoryNetwork({ ...reliableNetwork, minDelayMs: 1, maxDelayMs: 5 });
    const acted = chan<{ first: RaftNode<void>; startMs: number; outcome: Promise<unknown> }>(1);
    let hasActed = false;
    const nodes = up.map((id) => {
      const node: RaftNode<void> = newNode({
        id,
        bootstrap: configurationOf(Array.from({ length: size }, (_, index) => index + 1)),
        electionTimeoutMs: TIMEOUT_MS,
        heartbeatMs: HEARTBEAT_MS,
        storage: new MemoryStorage(new MemoryDisk()),
        transport: network.endpoint(id),
        stateMachine: { apply() {}, capture: () => () => new Uint8Array(), restore() {} },
        onLeaderChange({ isLeader }) {
          if (!isLeader || hasActed) return;
          hasActed = true;
          const outcome = act(node, network).catch((error: unknown) => error);
          acted.trySend({ first: node, startMs: now(), outcome });
        },
      });
      return node;
    });
    await Promise.all(nodes.map((node) => node.start()));
    const { first, startMs, outcome } = (await acted.recv())!;
    return {
      first,
      outcome: await outcome,
      tookMs: since(startMs),
      successors: up.filter((id) => id !== first.id),
    };
  }

  it.each([
    [3, [1, 2, 3]],
    [3, [2, 3]],
    [3, [1, 2]],
    [5, [2, 4, 5]],
  ])("of %i voters hands over without waiting for a heartbeat, if %j are up", (size, up) =>
    underSeeds(async () => {
      const { first, outcome, tookMs, successors } = await elect(size, up, (leader) =>
        Promise.all([leader.transferLeadership(null), leader.transferLeadership(null)]),
      );
      expect(outcome).toEqual([undefined, undefined]);
      expect(successors).toContain((await first.status()).leader);
      expect(tookMs).toBeLessThan(HEARTBEAT_MS / 2);
    }),
  );

  it.each([0, 1])("passes over follower %i, which is cut off just after the election", (index) =>
    underSeeds(async () => {
      const { first, outcome, successors } = await elect(3, [1, 2, 3], (leader, network) => {
        network.cut(leader.id, [1, 2, 3].filter((id) => id !== leader.id)[index]!);
        return leader.transferLeadership(null);
      });
      expect([outcome, (await first.status()).leader]).toEqual([undefined, successors[1 - index]]);
    }),
  );

  it("joins a transfer that begins meanwhile", () =>
    underSeeds(async () => {
      const { first, outcome } = await elect(3, [1, 2, 3], (leader) =>
        Promise.all([null, (leader.id % 3) + 1].map((to) => leader.transferLeadership(to))),
      );
      expect(outcome).toEqual([undefined, undefined]);
      expect((await first.status()).leader).toBe((first.id % 3) + 1);
    }));

  it("gives up after an election timeout if no voter answers", () =>
    underSeeds(async () => {
      const { outcome, tookMs } = await elect(3, [1, 2, 3], (leader, network) => {
        network.partition([1], [2], [3]);
        return leader.transferLeadership(null);
      });
      expect([NoSuccessorError, NotLeaderError]).toContain(outcome?.constructor);
      expect(tookMs).toBeGreaterThan(TIMEOUT_MS - HEARTBEAT_MS);
      expect(tookMs).toBeLessThanOrEqual(TIMEOUT_MS + HEARTBEAT_MS);
    }));

  it("refuses at once if it is the only voter", () =>
    underSeeds(async () => {
      const { outcome, tookMs } = await elect(1, [1], (leader) => leader.transferLeadership(null));
      expect([outcome, tookMs]).toEqual([expect.any(NoSuccessorError), 0]);
    }));

  it("stays in office if the caller cancels before a voter has answered", () =>
    underSeeds(async () => {
      const { first, outcome } = await elect(3, [1, 2, 3], (leader) =>
        leader.transferLeadership(null, AbortSignal.timeout(1)),
      );
      await sleep(TIMEOUT_MS);
      expect(outcome).toMatchObject({ name: "TimeoutError" });
      expect((await first.status()).role).toBe("leader");
    }));

  it("answers the caller if it is stopped meanwhile", () =>
    underSeeds(async () => {
      const { outcome } = await elect(3, [1, 2, 3], (leader) =>
        Promise.all([leader.transferLeadership(null), sleep(1).then(() => leader.stop())]),
      );
      expect(outcome).toBeInstanceOf(NotRunningError);
    }));
});
