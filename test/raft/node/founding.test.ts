// The founding of a cluster on disk, and the meeting of two clusters, in both Rafts.

import { describe, expect, it } from "vitest";
import { now } from "../../../src/csp/time/index.ts";
import { sleep } from "../../../src/index.ts";
import {
  type Configuration,
  configurationOf,
  noConfiguration,
} from "../../../src/raft/node/index.ts";
import { FaultyDirectory } from "../../../src/raft/simulation/faulty-directory.ts";
import { Cluster, encodeCommand } from "../../../src/raft/simulation/index.ts";
import {
  DiskStorage,
  MemoryDisk,
  MemoryStorage,
  type Storage,
} from "../../../src/raft/storage/index.ts";
import { MemoryNetwork, reliableNetwork } from "../../../src/raft/transport/index.ts";
import { forgetWarnings } from "../../../src/runtime/errors/warnings.ts";
import { explore, randomBelow, simulate } from "../../../src/testing/index.ts";
import { collectWarnings } from "../../runtime/warnings.ts";
import { bothRafts } from "../both-rafts.ts";

const command = encodeCommand({ kind: "set", key: "x", value: "1" });
const lossy = { ...reliableNetwork, dropRate: 0.2, minDelayMs: 1, maxDelayMs: 5 };
const inMemory = (disk = new MemoryDisk()) => new MemoryStorage(disk);
class OwnStorage extends MemoryStorage {}
/** Returns a wrapper that has only the methods of a MemoryStorage, and `more`. */
function wrapper(more: (inner: Storage) => Partial<Storage> = () => ({})): Storage {
  const inner: Storage = inMemory();
  return {
    load: (owner) => inner.load(owner),
    write: (writes) => inner.write(writes),
    saveSnapshot: (description, state) => inner.saveSnapshot(description, state),
    readSnapshot: () => inner.readSnapshot(),
    readChunk: (offset, maxBytes) => inner.readChunk(offset, maxBytes),
    purge: (index) => inner.purge(index),
    close: () => inner.close(),
    ...more(inner),
  };
}
const addVoter = (node: number) => [{ kind: "addVoter", node }] as const;

describe.each(bothRafts)("a new cluster in %s", (_name, makeNode) => {
  /** Returns a function that starts nodes on one network. Their state is the text of all commands. */
  function starter(network = new MemoryNetwork(), electionTimeoutMs = 100) {
    return async (id: number, bootstrap: Configuration, storage: Storage) => {
      let text = "";
      const node = makeNode({
        id,
        bootstrap,
        storage,
        transport: network.endpoint(id),
        stateMachine: {
          apply: (bytes) => (text += Buffer.from(bytes).toString()),
          capture: () => () => new Uint8Array(),
          restore() {},
        },
        electionTimeoutMs,
        heartbeatMs: 10,
        forwardProposals: true,
      });
      await node.start();
      return Object.assign(node, { add: (letter: string) => node.propose(Buffer.from(letter)) });
    };
  }

  it.each([
    ["a DiskStorage", () => new DiskStorage(new FaultyDirectory())],
    ["a subclass of MemoryStorage", () => new OwnStorage(new MemoryDisk())],
    ["a wrapper that does not forward isVolatile", () => wrapper()],
  ])("waits for its last founder with %s, and every node names it", (_what, storage) =>
    simulate(1, async () => {
      const start = starter();
      const founder = (id: number) => start(id, configurationOf([1, 2, 3, 4, 5]), storage());
      const nodes = await Promise.all([1, 2, 3, 5].map(founder));
      for (let round = 0; round < 5; round++)
        for (const node of nodes)
          await expect(node.add("x")).rejects.toThrow(/lacks the consent of node 4 \(/);
      nodes.push(await founder(4));
      expect(await nodes[0]?.add("a")).toBe("a");
      for (const node of nodes) await node.stop();
    }),
  );

  it("is founded by a majority whose wrappers forward isVolatile", () =>
    simulate(1, async () => {
      const start = starter();
      const storage = () => wrapper(({ isVolatile }) => ({ isVolatile }));
      const nodes = await Promise.all(
        [1, 2].map((id) => start(id, configurationOf([1, 2, 3]), storage())),
      );
      expect(await nodes[0]?.add("a")).toBe("a");
      for (const node of nodes) await node.stop();
    }));

  it("is founded as soon on disk as in memory", async () => {
    const foundedMs = async (seed: number, isDurable: boolean) =>
      simulate(seed, async () => {
        const beganMs = now();
        const cluster = new Cluster({ makeNode, voters: 5, isDurable });
        await cluster.startAll();
        await cluster.leader();
        const tookMs = now() - beganMs;
        await cluster.stopAll();
        return tookMs;
      });
    for (let seed = 1; seed <= 5; seed++)
      expect(await foundedMs(seed, true)).toBe(await foundedMs(seed, false));
  });

  it("is founded by 51 nodes that lose a fifth of their messages", () =>
    explore(3, async () => {
      const cluster = new Cluster({ makeNode, voters: 51, network: lossy, isDurable: true });
      await cluster.startAll();
      expect((await cluster.leader(5000)).configuration.voters).toHaveLength(51);
      await cluster.stopAll();
    }));

  it("is founded although its nodes crash at any moment of that", () =>
    explore(40, async () => {
      const cluster = new Cluster({
        makeNode,
        voters: 3,
        network: lossy,
        syncMs: [5, 30],
        disk: "tornWrites",
      });
      await cluster.startAll();
      for (let crashes = 0; crashes < 3; crashes++) {
        const isElecting = () =>
          cluster.up().some(({ life }) => life?.raft?.role.match(/^(candidate|leader)/));
        while (!isElecting()) await sleep(1);
        await sleep(randomBelow(100));
        for (const id of [1, 2, 3]) if (randomBelow(2) === 0) await cluster.crash(id);
        await cluster.startAll();
      }
      while (cluster.safety.committedIndex === 0) await sleep(100);
      await cluster.settle([1, 2, 3]);
      expect(new Set(cluster.members.map(({ raft }) => raft?.origin)).size).toBe(1);
      await cluster.stopAll();
    }));

  it("is founded again once its first leader, which died with the only entry, is back with an empty disk", () =>
    simulate(1, async () => {
      const network = { ...reliableNetwork, minDelayMs: 20, maxDelayMs: 20 };
      const cluster = new Cluster({ makeNode, voters: 3, network, isDurable: true });
      await cluster.startAll();
      const { id } = await cluster.leader();
      const others = [1, 2, 3].filter((other) => other !== id);
      cluster.network.partition([id], others);
      await cluster.wipe(id);
      await expect(cluster.leader()).rejects.toThrow("no leader");
      await expect(cluster.node(others[0] ?? 0).propose(command)).rejects.toThrow(
        `lacks the consent of node ${id}`,
      );
      cluster.network.heal();
      cluster.member(id).joins = true;
      await cluster.start(id);
      await expect(cluster.leader()).rejects.toThrow("no leader");
      await expect(cluster.node(others[0] ?? 0).propose(command)).rejects.toThrow(
        "if the cluster has never stored a command, start it with the same bootstrap",
      );
      await cluster.stop(id);
      cluster.member(id).joins = false;
      await cluster.start(id);
      await cluster.node((await cluster.leader()).id).propose(command);
      await cluster.stopAll();
    }));

  it("is not founded in memory beside a leader that the empty nodes name as a founder", () =>
    simulate(1, async () => {
      const start = starter();
      const first = await start(1, configurationOf([1]), inMemory());
      await first.add("a");
      const others = await Promise.all(
        [2, 3].map((id) => start(id, configurationOf([1, 2, 3]), inMemory())),
      );
      await expect(others[0]?.add("x")).rejects.toThrow("started with an empty log");
      expect(await first.add("b")).toBe("ab");
      for (const node of [first, ...others]) await node.stop();
    }));

  it("grows from a lone founder once that runs as a joiner, which keeps its data and its learners", () =>
    simulate(1, async () => {
      const [start, directory] = [starter(), new FaultyDirectory()];
      const second = await start(2, noConfiguration, inMemory());
      let first = await start(1, configurationOf([1], [3]), new DiskStorage(directory));
      await first.add("a");
      await expect(first.changeMembership(addVoter(2))).rejects.toThrow(
        "with the bootstrap noConfiguration",
      );
      await first.stop();
      first = await start(1, noConfiguration, new DiskStorage(directory, { founders: [1] }));
      await first.add("b");
      await expect(first.changeMembership(addVoter(2))).rejects.toThrow(
        "without its storage's option founders",
      );
      await first.stop();
      first = await start(1, noConfiguration, new DiskStorage(directory));
      await first.add("c");
      expect(await first.changeMembership(addVoter(2))).toEqual(configurationOf([1, 2], [3]));
      expect(await second.add("d")).toBe("abcd");
      for (const node of [first, second]) await node.stop();
    }));

  /** Grows a cluster in memory from node 1 to three nodes, and stops it. Returns their disks. */
  async function grownDisks(start: ReturnType<typeof starter>) {
    const disks = [new MemoryDisk(), new MemoryDisk(), new MemoryDisk()] as const;
    const first = await start(1, configurationOf([1]), inMemory(disks[0]));
    const others = await Promise.all(
      [2, 3].map((id) => start(id, noConfiguration, inMemory(disks[id - 1]))),
    );
    await first.add("a");
    await first.changeMembership([...addVoter(2), ...addVoter(3)]);
    await sleep(100);
    for (const node of [first, ...others]) await node.stop();
    return disks;
  }

  it("warns at each start of a lone founder whose cluster has grown", async () => {
    const warnings = collectWarnings();
    await simulate(1, async () => {
      const start = starter();
      const [disk] = await grownDisks(start);
      for (const bootstrap of [configurationOf([1]), configurationOf([1]), noConfiguration])
        await (await start(1, bootstrap, new OwnStorage(disk))).stop();
    });
    expect(warnings).toEqual(Array(2).fill(expect.stringContaining("node 1 is the only founder")));
  });

  it("stops for good if it is a stray, once a majority of the first cluster reaches it", () =>
    explore(5, async () => {
      collectWarnings();
      const start = starter();
      const disks = await grownDisks(start);
      const strayDisk = new MemoryDisk();
      const stray = await start(1, configurationOf([1]), inMemory(strayDisk));
      await stray.add("X");
      const survivor = (id: number) => start(id, noConfiguration, inMemory(disks[id - 1]));
      const nodes = [await survivor(2)];
      await sleep(2000);
      expect(await stray.add("Y")).toBe("XY");
      // It even tries to give the survivors its log.
      const recruiting = stray.changeMembership(addVoter(2)).catch(() => {});
      nodes.push(await survivor(3));
      const why = "node 1 has founded a second cluster";
      await expect(stray.ended()).rejects.toThrow(why);
      await recruiting;
      await expect(start(1, noConfiguration, inMemory(strayDisk))).rejects.toThrow(why);
      nodes.push(await start(1, noConfiguration, inMemory()));
      expect(await nodes.at(-1)?.add("b")).toBe("ab");
      for (const node of nodes) await node.stop();
    }));

  it("is not stopped by a leftover leader that is in office, but has lost its majority", () =>
    explore(5, async () => {
      collectWarnings();
      const network = new MemoryNetwork();
      // Its timeout is so long that it notices nothing, as if it had been paused.
      const startOld = starter(network, 5000);
      const disks = await grownDisks(startOld);
      const old = await Promise.all(
        disks.map((disk, at) => startOld(at + 1, noConfiguration, inMemory(disk))),
      );
      await old[0]?.add("b");
      await sleep(100);
      const { leader } = (await old[0]?.status()) ?? expect.unreachable();
      const others = old.filter(({ id }) => id !== leader);
      for (const node of others) await node.stop();
      const ids = others.map(({ id }) => id);
      network.partition([leader ?? 0], ids);
      const nodes = await Promise.all(
        ids.map((id) => starter(network)(id, configurationOf(ids), inMemory())),
      );
      await nodes[0]?.add("X");
      network.heal();
      await sleep(1000);
      expect(await old[(leader ?? 0) - 1]?.status()).toMatchObject({ role: "leader" });
      await sleep(30_000);
      expect(await nodes[1]?.add("Y")).toBe("XY");
      for (const node of [...nodes, ...old]) await node.stop();
    }));

  it("names a leftover node that has blocked its founding, and the remedy works", () =>
    explore(3, async () => {
      const start = starter();
      const founders = (ids: number[], voters: number[]) =>
        Promise.all(
          ids.map((id) => start(id, configurationOf(voters), new OwnStorage(new MemoryDisk()))),
        );
      const old = await founders([1, 2, 3, 4], [1, 2, 3, 4]);
      await old[3]?.add("a");
      for (const node of old.slice(0, 3)) await node.stop();
      await sleep(1000);
      const blocked = await founders([1], [1, 2, 3]);
      await sleep(1000);
      await old[3]?.stop();
      blocked.push(...(await founders([2, 3], [1, 2, 3])));
      const remedy = "is left over from an old one.*stop that node.*with empty directories";
      await expect(blocked[0]?.add("x")).rejects.toThrow(new RegExp(`node 4 ${remedy}`));
      // Node 4 has never called this one.
      await expect(blocked[1]?.add("x")).rejects.toThrow(new RegExp(`a node ${remedy}`));
      for (const node of blocked) await node.stop();

      const nodes = await founders([1, 2, 3], [1, 2, 3]);
      expect(await nodes[0]?.add("b")).toBe("b");
      for (const node of nodes) await node.stop();
    }));

  it("never marks the first founding, although the second one has grown", () =>
    explore(3, async () => {
      collectWarnings();
      const start = starter();
      const founders = (disks: readonly MemoryDisk[]) =>
        Promise.all(
          disks.map((disk, at) => start(at + 1, configurationOf([1, 2, 3]), new OwnStorage(disk))),
        );
      const newDisks = () => [1, 2, 3].map(() => new MemoryDisk());
      const disks = newDisks();
      let nodes = await founders(disks);
      await nodes[0]?.add("a");
      for (const node of nodes) await node.stop();
      nodes = await founders(newDisks());
      const fourth = await start(4, noConfiguration, inMemory());
      await nodes[0]?.add("X");
      for (const node of nodes)
        if ((await node.status()).role === "leader") await node.changeMembership(addVoter(4));
      expect(await fourth.add("Y")).toBe("XY");
      for (const node of nodes) await node.stop();
      nodes = await founders(disks);
      await sleep(2000);
      expect(await nodes[0]?.add("b")).toBe("ab");
      for (const node of [...nodes, fourth]) await node.stop();
    }));

  it("never brings down the survivor if a wiped pair founds it in memory", async () => {
    forgetWarnings();
    const warnings = collectWarnings();
    await simulate(1, async () => {
      const [start, disk] = [starter(), new MemoryDisk()];
      const founder = (id: number, storage = inMemory()) =>
        start(id, configurationOf([1, 2, 3]), storage);
      const old = await Promise.all([founder(1), founder(2), founder(3, inMemory(disk))]);
      await old[2].add("a");
      for (const node of old) await node.stop();
      const pair = await Promise.all([founder(1), founder(2)]);
      await pair[0].add("X");
      const survivor = await founder(3, inMemory(disk));
      await expect(survivor.read(() => null)).rejects.toThrow("leads a cluster of another origin");
      for (const node of [...pair, survivor]) await node.stop();
    });
    expect(warnings).toEqual([expect.stringContaining("node 3 ignores node")]);
  });
});
