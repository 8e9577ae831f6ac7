// The replicated key-value store, with servers and clients over TCP, while leaders stop, links are cut and members
// change. All tests run with both implementations.

import * as fc from "fast-check";
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { KvClient } from "../../../src/extras/kv/client/client.ts";
import {
  ClientClosedError,
  HistoryGoneError,
  KvInputError,
  KvTimeoutError,
  QuotaError,
} from "../../../src/extras/kv/errors.ts";
import { KvServer } from "../../../src/extras/kv/server/server.ts";
import type { Change } from "../../../src/extras/kv/store/change-feed.ts";
import { encodeCommand } from "../../../src/extras/kv/store/commands.ts";
import { newNode } from "../../../src/raft/csp/index.ts";
import { OptionError, RemovedError } from "../../../src/raft/rules/index.ts";
import { MemoryDisk, MemoryStorage } from "../../../src/raft/storage/memory.ts";
import { describeAddress } from "../../../src/raft/transport/address.ts";
import { AddressError } from "../../../src/raft/transport/errors.ts";
import { bothRafts } from "../../raft/both-rafts.ts";
import { ServerCluster } from "./servers.ts";

describe.each(bothRafts)("a store of nodes in %s", (_twin, makeNode) => {
  let cluster: ServerCluster;
  beforeEach(async () => {
    cluster = await ServerCluster.start(makeNode, 3);
  });
  afterEach(() => cluster.stopAll());

  it("sets, gets, swaps, deletes and lists keys through any node", async () => {
    const [one, other] = [cluster.client(), cluster.client()];
    const version = await one.set("a", "1");
    expect(await other.get("a")).toEqual({ key: "a", value: new Uint8Array([49]), version });
    expect(await other.compareAndSwap("a", "2", "3")).toBe(false);
    expect(await other.compareAndSwap("a", "1", "3")).toBe(true);
    expect(await one.compareAndSwap("a", null, "4")).toBe(false);
    expect(await one.getText("a")).toBe("3");
    expect(await one.getText("a", "lease")).toBe("3");
    expect(await other.delete("a")).toBe(true);
    expect(await other.delete("a")).toBe(false);
    expect(await one.get("a")).toBeNull();
    expect(await one.compareAndSwap("a", null, "5")).toBe(true);
    await one.set("b/1", "x");
    expect((await other.list("b")).map(({ key }) => key)).toEqual(["b/1"]);
    const seen = await one.change({
      kind: "set",
      key: "a",
      value: new Uint8Array([1, 0, 255]),
      condition: { kind: "version", version: (await one.get("a"))?.version ?? 0 },
    });
    expect(seen.kind).toBe("done");
    expect((await other.get("a"))?.value).toEqual(new Uint8Array([1, 0, 255]));
  });

  it("shows a new watch no earlier changes, even on a node that has just restarted", async () => {
    const writer = cluster.client();
    for (let n = 0; n < 50; n++) await writer.set("a", `before ${n}`);
    const { id } = (await cluster.follower()).node;
    await cluster.stop(id);
    const back = await cluster.start(id);
    const nodes = [describeAddress(back.transport.address)];
    const watcher = cluster.client({ nodes });
    const first = watcher.watch({ key: "a" }).next();
    while (back.store.watchers === 0) await new Promise(setImmediate);
    await writer.set("a", "after");
    expect(new TextDecoder().decode((await first).value?.value ?? undefined)).toBe("after");
  });

  it("gives the same answers as a map", async () => {
    const client = cluster.client();
    const keys = fc.constantFrom("k1", "k2", "k3");
    const texts = fc.constantFrom("x", "y");
    const steps = fc.array(
      fc.oneof(
        fc.record({ kind: fc.constant("set" as const), key: keys, value: texts }),
        fc.record({ kind: fc.constant("get" as const), key: keys }),
        fc.record({ kind: fc.constant("delete" as const), key: keys }),
        fc.record({
          kind: fc.constant("swap" as const),
          key: keys,
          expected: fc.option(texts),
          value: texts,
        }),
      ),
      { maxLength: 12 },
    );
    let run = 0;
    await fc.assert(
      fc.property(steps, async (sequence) => {
        const map = new Map<string, string>();
        const prefix = `${++run}/`;
        for (const step of sequence) {
          const key = prefix + step.key;
          const held = map.get(key) ?? null;
          if (step.kind === "get") expect(await client.getText(key)).toBe(held);
          else if (step.kind === "delete") expect(await client.delete(key)).toBe(map.delete(key));
          else if (step.kind === "set") {
            await client.set(key, step.value);
            map.set(key, step.value);
          } else {
            expect(await client.compareAndSwap(key, step.expected, step.value)).toBe(
              held === step.expected,
            );
            if (held === step.expected) map.set(key, step.value);
          }
        }
      }),
      { numRuns: 15 },
    );
  });

  it("continues when the leader stops, and makes every change once", async () => {
    const clients = Array.from({ length: 4 }, () => cluster.client());
    await clients[0]?.set("count", "0");
    const leader = await cluster.leader();
    const counting = clients.map(async (client) => {
      for (let added = 0; added < 25;) {
        const held = await client.getText("count");
        if (await client.compareAndSwap("count", held, String(Number(held) + 1))) added++;
      }
    });
    await cluster.stop(leader.node.id);
    await Promise.all(counting);
    expect(await cluster.client().getText("count")).toBe("100");
  });

  it("delivers each change to a watch once and in order when the leader stops", async () => {
    const client = cluster.client();
    const feed = client.watch({ prefix: "w/" }, 0);
    const seen: string[] = [];
    const watching = (async () => {
      for await (const { value } of feed) {
        seen.push(value === null ? "-" : new TextDecoder().decode(value));
        if (seen.length === 40) break;
      }
    })();
    const writer = cluster.client();
    for (let n = 0; n < 20; n++) await writer.set(`w/${n % 3}`, String(n));
    await cluster.stop((await cluster.leader()).node.id);
    for (let n = 20; n < 40; n++) await writer.set(`w/${n % 3}`, String(n));
    await watching;
    expect(seen).toEqual(Array.from({ length: 40 }, (_, n) => String(n)));
  });

  it("loses no change when an isolated leader returns", async () => {
    const client = cluster.client();
    await client.set("a", "before");
    const leader = await cluster.leader();
    const others = [...cluster.servers.values()].filter((server) => server !== leader);
    for (const other of others) cluster.cut(leader, other);
    const writer = new KvClient({
      nodes: others.map(({ transport }) => describeAddress(transport.address)),
      timeoutMs: 30_000,
    });
    await writer.set("a", "meanwhile");
    const stale = leader.service.get("a", "quorum").then(
      () => "answered",
      (error: Error) => error.name,
    );
    expect(["ReadAbandonedError", "NotLeaderError"]).toContain(await stale);
    expect((await leader.service.get("a", "local"))?.version).toBeLessThan(
      (await writer.get("a"))?.version ?? 0,
    );
    cluster.heal();
    expect(await client.getText("a")).toBe("meanwhile");
    writer.close();
  });

  it("restores a node that was down from a snapshot", async () => {
    await cluster.stopAll();
    cluster = await ServerCluster.start(makeNode, 3, { snapshotEveryEntries: 20 });
    const client = cluster.client();
    await client.set("a", "1");
    const behind = await cluster.follower();
    const { id } = behind.node;
    await cluster.stop(id);
    await Promise.all(Array.from({ length: 3_000 }, (_, n) => client.set(`k${n % 50}`, String(n))));
    const version = await client.set("last", "one");
    const back = await cluster.start(id, { snapshotEveryEntries: 20 });
    await back.node.applied(version);
    expect(back.store.size).toBe(52);
    expect((await back.service.get("k49", "local"))?.value).toEqual(
      new TextEncoder().encode("2999"),
    );
  });

  it("adds a node, learns its address, and removes another", async () => {
    const client = cluster.client();
    await client.set("a", "1");
    const joiner = await cluster.start(4, { membership: "joiner", peers: new Map() });
    const address = describeAddress(joiner.transport.address);
    await cluster.askLeader(({ service }) => service.addMember(4, address, "learner"));
    const joined = await cluster.askLeader(({ service }) => service.addMember(4, address, "voter"));
    expect(joined.voters).toEqual([1, 2, 3, 4]);
    const version = await client.set("a", "2");
    await joiner.node.applied(version);
    expect([...joiner.store.members]).toEqual([[4, address]]);
    const leader = await cluster.leader();
    const former = await cluster.askLeader(({ service }) => service.removeMember(leader.node.id));
    expect(former.voters).toEqual([1, 2, 3, 4].filter((id) => id !== leader.node.id));
    await expect(leader.node.ended()).rejects.toBeInstanceOf(RemovedError);
    cluster.servers.delete(leader.node.id);
    await expect(leader.stop()).rejects.toBeInstanceOf(RemovedError);
    await client.set("a", "3");
    expect(await client.getText("a")).toBe("3");
  });

  it("keeps the address of a member whose change is refused", async () => {
    const single = await ServerCluster.start(makeNode, 1);
    onTestFinished(() => single.stopAll());
    const { service, store } = await single.leader();
    await expect(service.addMember(1, "127.0.0.1:1", "learner")).rejects.toThrow("no voter");
    expect([...store.members]).toEqual([]);
  });

  it("adds a voter in one request, moves it, and lets the leader give up its vote", async () => {
    const joiner = await cluster.start(4, { membership: "joiner", peers: new Map() });
    const address = describeAddress(joiner.transport.address);
    const joined = await cluster.askLeader(({ service }) => service.addMember(4, address, "voter"));
    expect(joined).toMatchObject({ voters: [1, 2, 3, 4], learners: [] });
    const moved = address.replace("127.0.0.1", "localhost");
    const same = await cluster.askLeader(({ service }) => service.addMember(4, moved, "voter"));
    expect(same).toEqual(joined);
    const { node, service, store, transport } = await cluster.leader();
    await expect.poll(() => [...store.members]).toEqual([[4, moved]]);
    const demoted = await service.addMember(node.id, transport.advertised, "learner");
    expect(demoted.learners).toEqual([node.id]);
  });

  it("transfers leadership on request", async () => {
    const leader = await cluster.leader();
    const follower = await cluster.follower();
    await leader.node.transferLeadership(follower.node.id);
    expect(await cluster.client().set("a", "1")).toBeGreaterThan(0);
  });

  it("keeps the order of a client's concurrent changes", async () => {
    const client = cluster.client({ maxOutstanding: 16 });
    const versions = await Promise.all(
      Array.from({ length: 300 }, (_, n) => client.set("k", String(n))),
    );
    expect(versions).toEqual(versions.toSorted((one, other) => one - other));
    expect(await client.getText("k")).toBe("299");
  });
});

it("a client with a short timeout reads from a node without a leader, although its changes fail", async () => {
  const cluster = await ServerCluster.start(newNode, 3);
  await cluster.client().set("a", "1");
  for (const { node } of [await cluster.leader(), await cluster.follower()])
    await cluster.stop(node.id);
  const client = cluster.client({ timeoutMs: 400 });
  for (let n = 0; n < 4; n++)
    await expect(client.set("a", "2")).rejects.toBeInstanceOf(KvTimeoutError);
  expect(await client.get("b", "local")).toBeNull();
  await cluster.stopAll();
});

it("a server that founds a cluster must be among its peers", () => {
  const listen = { host: "127.0.0.1", port: 0 };
  const storage = new MemoryStorage(new MemoryDisk());
  const others = new Map([2, 3].map((id) => [id, listen] as const));
  const options = { id: 1, makeNode: newNode, storage, listen, peers: others } as const;
  expect(() => new KvServer({ ...options, membership: "founder" })).toThrow(
    new OptionError("peers has no address for node 1, which founds the cluster"),
  );
  expect(() => new KvServer({ ...options, membership: "joiner" })).not.toThrow();
});

describe("a client", () => {
  let cluster: ServerCluster;
  beforeEach(async () => {
    cluster = await ServerCluster.start(newNode, 1);
  });
  afterEach(() => cluster.stopAll());

  it.each([
    [{ nodes: [] }, OptionError],
    [{ nodes: ["nowhere"] }, AddressError],
    [{ nodes: ["a:1"], timeoutMs: 0 }, OptionError],
    [{ nodes: ["a:1"], maxOutstanding: 1_025 }, OptionError],
  ])("rejects the options %o", (options, error) => {
    expect(() => new KvClient(options)).toThrow(error);
  });

  it("rejects invalid keys and values without sending them", async () => {
    const client = cluster.client();
    await expect(client.set("", "v")).rejects.toThrow("the key is empty");
    await expect(client.set("ü".repeat(513), "v")).rejects.toBeInstanceOf(KvInputError);
    await expect(client.get("k".repeat(1_025))).rejects.toBeInstanceOf(KvInputError);
    await expect(client.set("k", new Uint8Array(500_000))).rejects.toThrow(
      "the value of 500000 bytes exceeds the limit of 491520",
    );
    await expect(client.list("", { limit: 0 })).rejects.toThrow(
      "limit must be a positive integer, but got 0",
    );
  });

  it("rejects arguments of wrong types, and continues", async () => {
    const client = cluster.client();
    const anything = (value: unknown) => value as never;
    const refused = [
      [client.set("count", anything(5)), "the value must be a string or a Uint8Array, but got 5"],
      [client.set(anything(null), "v"), "the key must be a string, but got null"],
      [client.set("\ud800", "v"), "a lone surrogate"],
      [
        client.compareAndSwap("a", anything(1), "v"),
        "the expected value must be a string or a Uint8Array, but got 1",
      ],
      [
        client.get("a", anything("strong")),
        'consistency must be one of quorum, lease, local, but got the string "strong"',
      ],
      [client.list(anything(undefined)), "the prefix must be a string, but got undefined"],
      [client.list("", { limit: 1.5 }), "limit must be a positive integer, but got 1.5"],
    ] as const;
    for (const [request, reason] of refused) {
      await expect(request).rejects.toBeInstanceOf(KvInputError);
      await expect(request).rejects.toThrow(reason);
    }
    expect(() => client.watch({ key: "a" }, anything("b"))).toThrow(
      'version must be a non-negative integer, but got the string "b"',
    );
    await client.set("count", "5");
    expect(await client.getText("count")).toBe("5");
  });

  it("lists more entries than fit into a page", async () => {
    const client = cluster.client();
    const value = new Uint8Array(400_000);
    for (let n = 0; n < 8; n++) await client.set(`large/${n}`, value);
    const listed = await client.list("large/");
    expect(listed.map(({ key }) => key)).toEqual(Array.from({ length: 8 }, (_, n) => `large/${n}`));
    expect((await client.list("large/", { limit: 5 })).length).toBe(5);
  });

  it("cannot add to a full store, but can delete from it", async () => {
    await cluster.stopAll();
    const limits = { maxStoreBytes: 10_000 };
    cluster = await ServerCluster.start(newNode, 1, { limits });
    const client = cluster.client();
    for (let n = 0; n < 9; n++) await client.set(`k${n}`, "v".repeat(800));
    const refused = client.set("one more", "v".repeat(800));
    await expect(refused).rejects.toBeInstanceOf(QuotaError);
    await expect(refused).rejects.toThrow('of 10000 bytes, and "one more" does not fit');
    await client.delete("k1");
    await client.set("one more", "v".repeat(800));
  });

  it("sets a value as large as the nodes accept, whatever the default limit", async () => {
    await cluster.stopAll();
    cluster = await ServerCluster.start(newNode, 1, { limits: { maxValueBytes: 900_000 } });
    const client = cluster.client();
    await client.set("large", new Uint8Array(900_000));
    expect((await client.get("large"))?.value.length).toBe(900_000);
    await expect(client.set("larger", new Uint8Array(900_001))).rejects.toThrow(
      "the value of 900001 bytes exceeds the limit of 900000",
    );
    await expect(client.set("largest", new Uint8Array(2 ** 20 + 1))).rejects.toThrow(KvInputError);
  });

  it("times out with an error that includes the last connection error", async () => {
    const { port } = (await cluster.leader()).transport.address;
    await cluster.stopAll();
    const client = new KvClient({ nodes: [`127.0.0.1:${port}`], timeoutMs: 50 });
    await expect(client.set("a", "1")).rejects.toBeInstanceOf(KvTimeoutError);
    await expect(client.get("a")).rejects.toThrow(
      /^get a was not answered within 50 ms; last error: /,
    );
    client.close();
  });

  it("cancels a request when its signal aborts, before or during the request", async () => {
    const { port } = (await cluster.leader()).transport.address;
    await cluster.stopAll();
    const client = new KvClient({ nodes: [`127.0.0.1:${port}`] });
    const aborted = AbortSignal.abort(new Error("enough"));
    await expect(client.set("a", "1", aborted)).rejects.toThrow("enough");
    const controller = new AbortController();
    const waiting = [
      client.set("a", "1", controller.signal),
      client.get("a", "quorum", controller.signal),
    ];
    controller.abort(new Error("no more"));
    for (const each of waiting) await expect(each).rejects.toThrow("no more");
    client.close();
  });

  it("ends its requests and watches when it is closed", async () => {
    const client = cluster.client();
    const feed = client.watch({ prefix: "" });
    const waiting = feed.next();
    const writing = client.set("a", "1");
    client.close();
    await expect(writing).rejects.toBeInstanceOf(ClientClosedError);
    expect((await waiting).done).toBe(true);
    await expect(client.get("a")).rejects.toBeInstanceOf(ClientClosedError);
    expect(() => client.watch({ prefix: "" })).toThrow(ClientClosedError);
  });

  it("is rejected by a cluster with another name", async () => {
    const client = cluster.client({ cluster: "other", timeoutMs: 300 });
    // The timeout names the refusal only once that has arrived.
    await expect
      .poll(() => client.get("a").catch(String))
      .toMatch(/belongs to cluster "other", this node to "goroutine-kit"/);
  });

  it("gets a new session after its own has expired", async () => {
    const client = cluster.client();
    await client.set("a", "1");
    const { service, store } = await cluster.leader();
    const opening = Array.from({ length: 65_536 }, () =>
      service.command(encodeCommand({ kind: "open" })),
    );
    await Promise.all(opening);
    expect(store.sessions).toBe(65_536);
    await client.set("a", "2");
    expect(await client.getText("a")).toBe("2");
  });

  it("gets a HistoryGoneError if a watch needs changes that were discarded", async () => {
    const client = cluster.client();
    await cluster.stopAll();
    cluster = await ServerCluster.start(newNode, 1, { snapshotEveryEntries: 5 });
    const other = cluster.client();
    const value = new Uint8Array(480 * 1_024);
    for (let n = 0; n < 40; n++) await other.set("a", value);
    await expect(other.watch({ key: "a" }, 0).next()).rejects.toBeInstanceOf(HistoryGoneError);
    client.close();
  });

  it("receives every change even if it reads a watch slowly", async () => {
    const [watcher, writer] = [cluster.client(), cluster.client()];
    const feed = watcher.watch({ prefix: "" }, 0);
    const value = "x".repeat(10_000);
    await Promise.all(Array.from({ length: 500 }, (_, n) => writer.set(`k${n}`, value)));
    const seen: Change[] = [];
    for await (const change of feed) {
      seen.push(change);
      await new Promise(setImmediate);
      if (seen.length === 500) break;
    }
    expect(new Set(seen.map(({ key }) => key)).size).toBe(500);
  });
});
