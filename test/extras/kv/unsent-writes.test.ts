// A write that is cancelled or times out before the client has sent it is never made.

import { expect, it, onTestFinished, vi } from "vitest";
import { newNode } from "../../../src/raft/csp/index.ts";
import { ServerCluster } from "./servers.ts";

async function connected() {
  const cluster = await ServerCluster.start(newNode, 1, {
    electionTimeoutMs: 100,
    heartbeatMs: 20,
  });
  onTestFinished(() => cluster.stopAll());
  const client = cluster.client({ maxOutstanding: 2 });
  await client.set("mode", "before");
  const controller = new AbortController();
  const write = () => client.set("mode", "cancelled", controller.signal).catch(String);
  return { cluster, client, controller, write };
}

it("writes that are cancelled while the cluster is down make room for later ones", async () => {
  const { cluster, client, controller, write } = await connected();
  await cluster.stop(1);
  // Once another client has failed to connect, this one has seen its connection close.
  await expect(cluster.client({ timeoutMs: 50 }).get("mode")).rejects.toThrow("get mode");
  const writes = [write(), write(), write()];
  const later = client.set("other", "later");
  controller.abort("enough");
  expect(await Promise.all(writes)).toEqual(["enough", "enough", "enough"]);
  await cluster.start(1);
  await later;
  expect(await client.getText("mode")).toBe("before");
});

it("a write is not sent when its signal first cancels the watch that held it back", async () => {
  const { client, controller, write } = await connected();
  const calls = [client.openWatch({ key: "mode" }, null, controller.signal).catch(String), write()];
  controller.abort("enough");
  expect(await Promise.all(calls)).toEqual(["enough", "enough"]);
  await client.set("other", "later");
  expect(await client.getText("mode")).toBe("before");
});

it("a write that times out while the cluster is down is never sent", async () => {
  const { cluster, client } = await connected();
  const hasty = cluster.client({ timeoutMs: 500 });
  const writeOther = () => vi.waitFor(() => hasty.set("other", "value"), { timeout: 30_000 });
  await writeOther();
  await cluster.stop(1);
  // Once a read has failed, the client has seen its connection close.
  await expect(hasty.get("mode")).rejects.toThrow("get mode");
  await expect(hasty.set("mode", "late")).rejects.toHaveProperty("name", "KvTimeoutError");
  await cluster.start(1);
  await writeOther();
  expect(await client.getText("mode")).toBe("before");
});
