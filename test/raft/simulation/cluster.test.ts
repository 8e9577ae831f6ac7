// The behaviour of a whole cluster in virtual time: elections, replication, partitions, crashes, snapshots, membership
// changes, leadership transfers, reads and shutdown.

import { describe, expect, it } from "vitest";
import {
  CatchUpError,
  NotRunningError,
  OutcomeUnknownError,
  StartedTwiceError,
} from "../../../src/raft/node/errors.ts";
import {
  configurationOf,
  LimitError,
  NoLiveMajorityError,
  NotLeaderError,
  RemovedError,
} from "../../../src/raft/rules/index.ts";
import { Cluster, type ClusterOptions } from "../../../src/raft/simulation/cluster.ts";
import { encodeCommand } from "../../../src/raft/simulation/registers.ts";
import { pause, WaitTimeoutError, within } from "../../../src/raft/simulation/waiting.ts";
import { simulate } from "../../../src/testing/index.ts";
import { bothRafts } from "../both-rafts.ts";

const seed = 7;
const commandOf = (key: string, value: string) => encodeCommand({ kind: "set", key, value });

/** Sets a register through the leader. */
async function set(cluster: Cluster, key: string, value: string): Promise<void> {
  const { id } = await cluster.leader();
  expect(await cluster.node(id).propose(commandOf(key, value))).toBe(true);
}

describe.each(bothRafts)("a cluster of nodes in %s", (_name, makeNode) => {
  /** Runs `body` with a running cluster, then stops it and checks that no goroutine is left. */
  function run(options: Partial<ClusterOptions>, body: (cluster: Cluster) => Promise<void>) {
    return simulate(
      seed,
      async () => {
        const cluster = new Cluster({ makeNode, voters: 3, syncMs: [0.1, 2], ...options });
        await cluster.startAll();
        await body(cluster);
        await cluster.stopAll();
      },
      { leaks: "fail", maxTimeMs: 120_000, maxSteps: 300_000 },
    );
  }

  it("elects a leader that all nodes follow", () =>
    run({ voters: 5 }, async (cluster) => {
      const { id, term } = await cluster.leader(5_000);
      await set(cluster, "x", "1");
      await cluster.settle([1, 2, 3, 4, 5]);
      for (const member of cluster.members) {
        const status = await cluster.node(member.id).status();
        expect(status).toMatchObject({ leader: id, term });
      }
    }));

  it("elects the only voter", () =>
    run({ voters: 1 }, async (cluster) => {
      await set(cluster, "x", "1");
      expect(cluster.peek(1, "x")).toBe("1");
    }));

  it("applies a command on every node and returns the state machine's answer", () =>
    run({}, async (cluster) => {
      await set(cluster, "x", "1");
      const { id } = await cluster.leader();
      const swap = { kind: "swap", key: "x", expected: "2", value: "3" } as const;
      expect(await cluster.node(id).propose(encodeCommand(swap))).toBe(false);
      await cluster.settle([1, 2, 3]);
      expect([1, 2, 3].map((each) => cluster.peek(each, "x"))).toEqual(["1", "1", "1"]);
    }));

  it("rejects a command on a follower, and names the leader", () =>
    run({}, async (cluster) => {
      const { id } = await cluster.leader();
      await set(cluster, "x", "1");
      await cluster.settle([1, 2, 3]);
      const other = (id % 3) + 1;
      const refused = await cluster
        .node(other)
        .propose(commandOf("x", "2"))
        .catch((e) => e);
      expect(refused).toBeInstanceOf(NotLeaderError);
      expect(refused.leader).toBe(id);
    }));

  it("rejects a command that is too large", () =>
    run({ limits: { maxCommandBytes: 10 } }, async (cluster) => {
      const { id } = await cluster.leader();
      const refused = cluster.node(id).propose(new Uint8Array(11));
      await expect(refused).rejects.toBeInstanceOf(LimitError);
    }));

  it("lets callers wait while there are too many uncommitted bytes", () =>
    run({ limits: { maxUncommittedBytes: 200 } }, async (cluster) => {
      const { id } = await cluster.leader();
      await set(cluster, "x", "first");
      const values = Array.from({ length: 50 }, (_, i) => `${i}`.padEnd(50));
      await Promise.all(values.map((value) => cluster.node(id).propose(commandOf("x", value))));
      expect(cluster.peek(id, "x")).toBe("49".padEnd(50));
    }));

  it("executes commands in the order of their calls, even with a short queue", () =>
    run({ maxQueuedRequests: 2 }, async (cluster) => {
      const { id } = await cluster.leader();
      await set(cluster, "x", "0");
      const answers = Array.from({ length: 12 }, (_, n) => {
        const swap = { kind: "swap", key: "x", expected: `${n}`, value: `${n + 1}` } as const;
        return cluster.node(id).propose(encodeCommand(swap));
      });
      expect(await Promise.all(answers)).toEqual(new Array(12).fill(true));
    }));

  it("drops a command that is cancelled before it is in the log", () =>
    run({ limits: { maxUncommittedBytes: 20 } }, async (cluster) => {
      const { id } = await cluster.leader();
      await set(cluster, "x", "0");
      const others = [1, 2, 3].filter((each) => each !== id);
      cluster.network.partition([id], others);
      const first = cluster.node(id).propose(commandOf("x", "first"));
      await pause(10);
      const second = within(20, (signal) =>
        cluster.node(id).propose(commandOf("x", "second"), signal),
      );
      await expect(second).rejects.toBeInstanceOf(WaitTimeoutError);
      cluster.network.heal();
      expect(await first).toBe(true);
      await pause(100);
      expect(cluster.peek(id, "x")).toBe("first");
    }));

  it("continues under a new leader after the old one stops", () =>
    run({}, async (cluster) => {
      await set(cluster, "x", "1");
      const stopped = await cluster.stopLeader();
      const { id, term } = await cluster.leader();
      expect(id).not.toBe(stopped);
      expect(term).toBeGreaterThan(1);
      await set(cluster, "x", "2");
      await cluster.start(stopped);
      await cluster.settle([1, 2, 3]);
      expect(cluster.peek(stopped, "x")).toBe("2");
    }));

  it("commits nothing in a minority partition, and recovers when the partition ends", () =>
    run({ voters: 5 }, async (cluster) => {
      const { id } = await cluster.leader();
      await set(cluster, "x", "1");
      const others = [1, 2, 3, 4, 5].filter((each) => each !== id);
      const [companion, ...rest] = others as [number, ...number[]];
      cluster.network.partition([id, companion], rest);
      const lost = cluster
        .node(id)
        .propose(commandOf("x", "lost"))
        .catch((error) => error);
      expect(await lost).toBeInstanceOf(OutcomeUnknownError);
      const { id: next } = await cluster.leader();
      expect(rest).toContain(next);
      await set(cluster, "x", "2");
      cluster.network.heal();
      await set(cluster, "y", "3");
      await cluster.settle([1, 2, 3, 4, 5]);
      expect(cluster.peek(id, "x")).toBe("2");
    }));

  it("keeps acknowledged commands if all nodes lose power at once", () =>
    run({}, async (cluster) => {
      await set(cluster, "x", "1");
      for (const { id } of cluster.members) await cluster.crash(id);
      await cluster.startAll();
      await set(cluster, "y", "2");
      await cluster.settle([1, 2, 3]);
      expect([1, 2, 3].map((id) => cluster.peek(id, "x"))).toEqual(["1", "1", "1"]);
    }));

  it("brings a node that was down up to date with a snapshot in several chunks", () => {
    const limits = { keptEntries: 0, maxChunkBytes: 16 };
    return run({ snapshotEveryEntries: 10, limits }, async (cluster) => {
      const { id } = await cluster.leader();
      const stopped = (id % 3) + 1;
      await cluster.stop(stopped);
      for (let n = 0; n < 40; n++) await set(cluster, `k${n % 5}`, `${n}`);
      await cluster.start(stopped);
      await set(cluster, "x", "last");
      await cluster.settle([1, 2, 3]);
      expect(cluster.peek(stopped, "k4")).toBe("39");
      expect((await cluster.node(stopped).status()).snapshotIndex).toBeGreaterThan(0);
    });
  });

  it("restarts from its own snapshots", () =>
    run({ snapshotEveryEntries: 5, limits: { keptEntries: 0 } }, async (cluster) => {
      for (let n = 0; n < 20; n++) await set(cluster, "x", `${n}`);
      await cluster.settle([1, 2, 3]);
      await cluster.stopAll();
      await cluster.startAll();
      await set(cluster, "y", "1");
      await cluster.settle([1, 2, 3]);
      expect([1, 2, 3].map((id) => cluster.peek(id, "x"))).toEqual(["19", "19", "19"]);
    }));

  it("adds new members and removes old ones, including the leader", () =>
    run({ spares: 2 }, async (cluster) => {
      const { id } = await cluster.leader();
      await set(cluster, "x", "1");
      const changed = await cluster.node(id).changeMembership([
        { kind: "addVoter", node: 4 },
        { kind: "addVoter", node: 5 },
        { kind: "remove", node: id },
      ]);
      expect(changed).toEqual(configurationOf([1, 2, 3, 4, 5].filter((each) => each !== id)));
      await cluster.stop(id);
      await set(cluster, "x", "2");
      await cluster.settle(changed.voters);
      expect(cluster.peek(5, "x")).toBe("2");
    }));

  it("does not report success for a membership change that another leader has overwritten", () =>
    run({ spares: 1 }, async (cluster) => {
      const { id } = await cluster.leader();
      await set(cluster, "x", "1");
      const others = [1, 2, 3].filter((each) => each !== id);
      for (const other of [...others, 4]) cluster.network.cutOneWay(id, other);
      const change = cluster
        .node(id)
        .changeMembership([{ kind: "addLearner", node: 4 }])
        .catch((error) => error);
      expect(await change).toBeInstanceOf(OutcomeUnknownError);
      const { configuration } = await cluster.leader();
      expect(configuration).toEqual(configurationOf([1, 2, 3]));
      cluster.network.heal();
    }));

  it("keeps a new voter as a learner while it is down", () =>
    run({ spares: 1 }, async (cluster) => {
      const { id } = await cluster.leader();
      await cluster.stop(4);
      const addVoter = [{ kind: "addVoter", node: 4 }] as const;
      await expect(cluster.node(id).changeMembership(addVoter)).rejects.toBeInstanceOf(
        CatchUpError,
      );
      await cluster.stop((id % 3) + 1);
      await set(cluster, "x", "1");
      expect((await cluster.leader()).configuration).toEqual(configurationOf([1, 2, 3], [4]));
      await cluster.startAll();
      const changed = await cluster.node(id).changeMembership(addVoter);
      expect(changed).toEqual(configurationOf([1, 2, 3, 4]));
    }));

  it("keeps a new voter as a learner if the change is cancelled", () =>
    run({ spares: 1 }, async (cluster) => {
      const { id } = await cluster.leader();
      await set(cluster, "x", "1");
      const addVoter = [{ kind: "addVoter", node: 4 }] as const;
      const change = within(1, (signal) => cluster.node(id).changeMembership(addVoter, signal));
      await expect(change).rejects.toBeInstanceOf(WaitTimeoutError);
      await pause(500);
      expect((await cluster.leader()).configuration).toEqual(configurationOf([1, 2, 3], [4]));
    }));

  it("rejects a membership change that would leave no majority up", () =>
    run({}, async (cluster) => {
      const { id } = await cluster.leader();
      const [down, up] = [1, 2, 3].filter((each) => each !== id) as [number, number];
      await set(cluster, "x", "1");
      await cluster.stop(down);
      await pause(400);
      const remove = (node: number) =>
        cluster.node(id).changeMembership([{ kind: "remove", node }]);
      await expect(remove(up)).rejects.toBeInstanceOf(NoLiveMajorityError);
      expect(await remove(down)).toEqual(configurationOf([id, up]));
      await set(cluster, "x", "2");
    }));

  it("informs removed nodes, which then end", () =>
    run({ spares: 1 }, async (cluster) => {
      const { id } = await cluster.leader();
      const other = cluster.node((id % 3) + 1);
      const [removed, left] = [other.ended(), cluster.node(id).ended()];
      removed.catch(() => undefined);
      left.catch(() => undefined);
      await cluster.node(id).changeMembership([{ kind: "remove", node: other.id }]);
      await expect(removed).rejects.toBeInstanceOf(RemovedError);
      await cluster.node(id).changeMembership([
        { kind: "addVoter", node: 4 },
        { kind: "remove", node: id },
      ]);
      await expect(left).rejects.toBeInstanceOf(RemovedError);
      await set(cluster, "x", "2");
    }));

  it("answers all commands that were committed before the leader removed itself", () =>
    run({ syncMs: [10, 11], limits: { maxApplyingEntries: 3 } }, async (cluster) => {
      const { id } = await cluster.leader();
      await set(cluster, "x", "1");
      const node = cluster.node(id);
      const { lastIndex } = await node.status();
      const commands = Array.from({ length: 20 }, (_, n) => node.propose(commandOf("x", `${n}`)));
      while ((await node.status()).lastIndex < lastIndex + 20) await pause(1);
      const change = node.changeMembership([{ kind: "remove", node: id }]);
      expect(await Promise.all(commands)).toEqual(commands.map(() => true));
      await change;
    }));

  it("transfers leadership to a node that is up if none is named", () =>
    run({}, async (cluster) => {
      const { id } = await cluster.leader();
      await set(cluster, "x", "1");
      const [down, up] = [1, 2, 3].filter((each) => each !== id) as [number, number];
      await cluster.stop(down);
      await pause(400);
      await cluster.node(id).transferLeadership(null);
      expect((await cluster.leader()).id).toBe(up);
    }));

  it("transfers leadership to the given node", () =>
    run({}, async (cluster) => {
      const { id, term } = await cluster.leader();
      await set(cluster, "x", "1");
      const target = (id % 3) + 1;
      await cluster.node(id).transferLeadership(target);
      expect(await cluster.leader()).toMatchObject({ id: target, term: term + 1 });
    }));

  it.each(["quorum", "lease"] as const)(
    "returns earlier writes from reads with consistency %s on every node",
    (consistency) =>
      run({}, async (cluster) => {
        await set(cluster, "x", "1");
        for (const { id } of cluster.members) {
          const value = await cluster.node(id).read(() => cluster.peek(id, "x"), consistency);
          expect(value).toBe("1");
        }
      }),
  );

  it("rejects a read whose query throws, and continues", () =>
    run({}, async (cluster) => {
      await set(cluster, "x", "1");
      const { id } = await cluster.leader();
      const failing = cluster.node(id).read(() => {
        throw new RangeError("no such register");
      });
      await expect(failing).rejects.toThrow("no such register");
      await set(cluster, "x", "2");
    }));

  it("waits until an index is applied", () =>
    run({}, async (cluster) => {
      await set(cluster, "x", "1");
      const { id } = await cluster.leader();
      const { commitIndex } = await cluster.node(id).status();
      await cluster.node(1).applied(commitIndex);
      expect(cluster.peek(1, "x")).toBe("1");
    }));

  it("stops waiting for an index when the caller cancels", () =>
    run({}, async (cluster) => {
      await set(cluster, "x", "1");
      const never = within(50, (signal) => cluster.node(1).applied(1_000_000, signal));
      await expect(never).rejects.toBeInstanceOf(WaitTimeoutError);
    }));

  it("reports an unknown outcome to waiting callers when a node stops, and rejects later requests", () =>
    run({}, async (cluster) => {
      const { id } = await cluster.leader();
      const node = cluster.node(id);
      await expect(node.start()).rejects.toBeInstanceOf(StartedTwiceError);
      for (const other of [1, 2, 3]) if (other !== id) await cluster.stop(other);
      const waiting = node.propose(commandOf("x", "1")).catch((error) => error);
      await cluster.stop(id);
      expect(await waiting).toBeInstanceOf(OutcomeUnknownError);
      await expect(node.status()).rejects.toBeInstanceOf(NotRunningError);
    }));
});
