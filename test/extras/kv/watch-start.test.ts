// The start of a watch, and the requests that follow it.

import { afterEach, expect, it } from "vitest";
import {
  ClientClosedError,
  HistoryGoneError,
  KvInputError,
  KvTimeoutError,
} from "../../../src/extras/kv/index.ts";
import { newNode } from "../../../src/raft/csp/index.ts";
import { ServerCluster } from "./servers.ts";

let cluster: ServerCluster;
afterEach(() => cluster.stopAll());

it.each([1, 3])("a watch returns the next writes of its client, with %i nodes", async (nodes) => {
  cluster = await ServerCluster.start(newNode, nodes);
  const client = cluster.client();
  for (let round = 0; round < 20; round++) {
    const watches = [client.watch({ prefix: "" })];
    const first = client.set("a", "");
    watches.push(client.watch({ key: "b" }));
    const versions = await Promise.all([first, client.set("b", "")]);
    // Without this change, a watch that has missed its own would wait for ever.
    await client.set("b", "later");
    for (const [at, watch] of watches.entries()) {
      expect((await watch.next()).value.version).toBe(versions[at]);
      await watch.return?.();
    }
  }
});

it("a watch returns every change that the next read of its client has not seen", async () => {
  cluster = await ServerCluster.start(newNode, 1);
  const client = cluster.client();
  await client.set("a", "");
  for (let round = 1; round <= 10; round++) {
    client.watch({ key: "a" });
    await client.get("a");
    expect(cluster.servers.get(1)?.store.watchers).toBe(round);
  }
});

it("a watch that finds the node full holds up no write, and returns it later", async () => {
  cluster = await ServerCluster.start(newNode, 1, { limits: { maxWatches: 1 } });
  const client = cluster.client();
  await client.set("a", "before");
  const occupant = await client.openWatch({ key: "b" });
  const watch = client.watch({ key: "a" });
  const version = await client.set("a", "while it waits");
  await occupant.return?.();
  await client.set("a", "later");
  expect((await watch.next()).value.version).toBe(version);
});

it("a watch that ends before its start holds up no write", async () => {
  cluster = await ServerCluster.start(newNode, 1);
  const client = cluster.client();
  const watch = client.watch({ key: "a" });
  const read = client.get("a");
  await watch.return?.();
  expect(await read).toBeNull();
});

it("a local read does not wait for a watch that cannot start", async () => {
  cluster = await ServerCluster.start(newNode, 2);
  await cluster.client().set("a", "1");
  const leader = await cluster.leader();
  await cluster.stop((await cluster.follower()).node.id);
  const client = cluster.client({ nodes: [`127.0.0.1:${leader.transport.address.port}`] });
  client.watch({ key: "a" });
  expect(await client.getText("a", "local")).toBe("1");
});

it("openWatch resolves to a watch that returns the next change of another client", async () => {
  cluster = await ServerCluster.start(newNode, 1);
  const [watcher, writer] = [cluster.client(), cluster.client()];
  await writer.set("a", "before");
  const controller = new AbortController();
  const watch = await watcher.openWatch({ key: "a" }, null, controller.signal);
  expect(cluster.servers.get(1)?.store.watchers).toBe(1);
  controller.abort();
  const version = await writer.set("a", "next");
  expect((await watch.next()).value.version).toBe(version);
});

it("openWatch rejects with the reason why the watch did not start", async () => {
  cluster = await ServerCluster.start(newNode, 1, { limits: { maxWatches: 1 } });
  const client = cluster.client();
  await expect(client.openWatch({ key: "" })).rejects.toBeInstanceOf(KvInputError);
  await expect(client.openWatch({ key: "a" }, 1e6)).rejects.toBeInstanceOf(HistoryGoneError);

  const controller = new AbortController();
  const cancelled = client.openWatch({ key: "a" }, null, controller.signal);
  controller.abort("no longer needed");
  await expect(cancelled).rejects.toBe("no longer needed");
  // The cancelled watch has left the only place free.
  await client.openWatch({ key: "a" });

  const impatient = cluster.client({ timeoutMs: 50 });
  await expect(impatient.openWatch({ key: "a" })).rejects.toBeInstanceOf(KvTimeoutError);
  const waiting = client.openWatch({ key: "a" });
  client.close();
  await expect(waiting).rejects.toBeInstanceOf(ClientClosedError);
});
