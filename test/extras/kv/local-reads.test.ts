// A local read may be old, but does not deny a key that the node had before its restart.

import { expect, it, onTestFinished, vi } from "vitest";
import { encodeCommand } from "../../../src/extras/kv/store/commands.ts";
import { newNode } from "../../../src/raft/csp/index.ts";
import { ServerCluster } from "./servers.ts";

const eventually = (check: () => unknown) => vi.waitFor(check, 20_000);

it("is refused after a restart until the node has applied its log, and not when it is cut off later", async () => {
  const cluster = await ServerCluster.start(newNode, 2);
  onTestFinished(() => cluster.stopAll());
  await cluster.client().set("a", "1");
  await Promise.all([cluster.stop(1), cluster.stop(2)]);
  const { httpAddress } = await cluster.start(1);
  const read = async (path: string) =>
    (await fetch(`http://127.0.0.1:${httpAddress?.port}${path}?consistency=local`)).status;
  expect([await read("/kv/a"), await read("/kv")]).toEqual([503, 503]);
  const waiting = cluster.client().getText("a", "local");
  await cluster.start(2);
  expect(await waiting).toBe("1");
  await eventually(async () => expect(await read("/kv/a")).toBe(200));
  await cluster.stop(2);
  expect([await read("/kv/a"), await read("/kv/b")]).toEqual([200, 404]);
});

it("returns a key of the snapshot after a restart without a majority", async () => {
  const cluster = await ServerCluster.start(newNode, 2, { snapshotEveryEntries: 10 });
  onTestFinished(() => cluster.stopAll());
  const writer = cluster.client();
  for (let count = 0; count < 12; count++) await writer.set(`k${count}`, "1");
  const status = () => cluster.servers.get(1)?.node.status();
  await eventually(async () => expect((await status())?.snapshotIndex).toBeGreaterThan(0));
  await Promise.all([cluster.stop(1), cluster.stop(2)]);
  const { httpAddress } = await cluster.start(1);
  const read = async (path: string) =>
    (await fetch(`http://127.0.0.1:${httpAddress?.port}${path}?consistency=local`)).status;
  expect([await read("/kv/k0"), await read("/kv/k11"), await read("/kv")]).toEqual([200, 503, 503]);
  expect(await cluster.client().getText("k0", "local")).toBe("1");
});

it("does not wait for entries that a new leader has removed from the log", async () => {
  const cluster = await ServerCluster.start(newNode, 3);
  onTestFinished(() => cluster.stopAll());
  await cluster.client().set("a", "1");
  const { node } = await cluster.leader();
  const others = [1, 2, 3].filter((id) => id !== node.id);
  await Promise.all(others.map((id) => cluster.stop(id)));
  const open = encodeCommand({ kind: "open" });
  await Promise.allSettled(Array.from({ length: 20 }, () => node.propose(open)));
  await cluster.stop(node.id);
  await Promise.all(others.map((id) => cluster.start(id)));
  await cluster.leader();
  const { service } = await cluster.start(node.id);
  await eventually(async () => expect(await service.get("a", "local")).not.toBeNull());
});
