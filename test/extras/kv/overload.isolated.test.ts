// A node under many clients, or without its cluster: shared encodings, file descriptors, and readiness.
// @module-tag slow-platform

import { EventEmitter } from "node:events";
import { expect, it, onTestFinished, vi } from "vitest";
import type { KvServer } from "../../../src/extras/kv/index.ts";
import { frameOfChange, valueOfResponse } from "../../../src/extras/kv/protocol.ts";
import { newNode } from "../../../src/raft/csp/index.ts";
import { WorkSlice } from "../../../src/raft/storage/work-slice.ts";
import { Descriptors } from "../../../src/raft/transport/descriptors.ts";
import { frameOf } from "../../../src/raft/transport/frames.ts";
import { ServerCluster } from "./servers.ts";

async function start(count: number): Promise<ServerCluster> {
  const cluster = await ServerCluster.start(newNode, count, { electionTimeoutMs: 200 });
  onTestFinished(() => cluster.stopAll());
  return cluster;
}

const ask = ({ httpAddress }: KvServer, path: string, init: RequestInit = {}) =>
  fetch(`http://127.0.0.1:${httpAddress?.port}${path}`, init);

it.each([null, 0, 5, 5_000])(
  "the frames of a change of %s bytes are those of any response, and share it",
  (bytes) => {
    const change = {
      key: "é",
      version: 2 ** 40,
      value: bytes === null ? null : new Uint8Array(bytes).fill(7),
    };
    for (const id of [1, 300, 2 ** 33])
      expect(Buffer.concat(frameOfChange(id, change))).toEqual(
        Buffer.from(frameOf(valueOfResponse({ id, kind: "change", change }))),
      );
    if (bytes === 5_000)
      expect(frameOfChange(1, change).at(-1)).toBe(frameOfChange(2, change).at(-1));
  },
);

it("a change is encoded once for all HTTP watches", async () => {
  const cluster = await start(1);
  const server = await cluster.leader();
  const watches = await Promise.all(Array.from({ length: 5 }, () => ask(server, "/watch?key=a")));
  const stringify = vi.spyOn(JSON, "stringify");
  onTestFinished(() => stringify.mockRestore());
  await cluster.client().set("a", Uint8Array.of(255, 0));
  await cluster.stopAll();
  for (const watch of watches) expect(await watch.text()).toContain('"base64":"/wA="');
  expect(stringify.mock.calls.filter(([value]) => value?.base64 !== undefined)).toHaveLength(1);
});

it("thousands of watches that start together share their reads, and none is refused", async () => {
  const cluster = await start(1);
  const { node, service, store } = await cluster.leader();
  const read = vi.spyOn(node, "read");
  await Promise.all(
    Array.from({ length: 3_000 }, (_, at) =>
      service.watch({ key: `${at}` }, null, { clusterId: undefined }),
    ),
  );
  expect(store.watchers).toBe(3_000);
  expect(read.mock.calls.length).toBeLessThan(30);
});

it("a watch that waits to start is woken once, however many time slices the others take", async () => {
  const cluster = await start(1);
  const { service, store } = await cluster.leader();
  // A time slice ends after ten starts.
  let sliceEnd = 0;
  const { next } = WorkSlice.prototype;
  const isOver = vi
    .spyOn(WorkSlice.prototype, "isOver", "get")
    .mockImplementation(() => store.watchers >= sliceEnd);
  const slices = vi.spyOn(WorkSlice.prototype, "next").mockImplementation(async function (
    this: WorkSlice,
  ) {
    await next.call(this);
    if (store.watchers >= sliceEnd) sliceEnd += 10;
  });
  onTestFinished(() => {
    isOver.mockRestore();
    slices.mockRestore();
  });
  await Promise.all(Array.from({ length: 500 }, (_, at) => service.watch({ key: `${at}` }, 0)));
  expect(store.watchers).toBe(500);
  expect(slices.mock.calls.length).toBe(50);
});

it("clients leave descriptors for forwarded requests, these for nodes, and all for files", () => {
  const descriptors = new Descriptors(256, 20);
  const connections: EventEmitter[] = [];
  const fill = (user: "client" | "forward" | "node") => {
    while (descriptors.refusalFor(user) === null) {
      connections.push(new EventEmitter());
      descriptors.count(connections.at(-1) as EventEmitter);
    }
    return connections.length;
  };
  expect([fill("client"), fill("forward"), fill("node")]).toEqual([141, 165, 188]);
  expect(descriptors.refusalFor("node")).toContain("256 open files");
  for (const connection of connections) connection.emit("close");
  expect(descriptors.refusalFor("client")).toBeNull();
  expect(() => new Descriptors(64, 20)).toThrow("the limit on open files is 64");
});

it.each(["client", "forward", "node"] as const)(
  "without a limit on open files, as on Windows, a %s gets a connection",
  (user) => {
    expect(new Descriptors(Number.POSITIVE_INFINITY, 0).refusalFor(user)).toBeNull();
  },
);

it("a node that knows its leader is ready only once it has the log", async () => {
  const cluster = await start(3);
  const [leader, follower] = [await cluster.leader(), await cluster.follower()];
  const send = leader.transport.send.bind(leader.transport);
  const held = vi.spyOn(leader.transport, "send").mockImplementation((message) => {
    if (message.to !== follower.node.id || !("entries" in message) || message.entries.length === 0)
      send(message);
  });
  await cluster.client().set("a", "1");
  await vi.waitFor(async () => {
    const statuses = [
      (await ask(follower, "/health")).status,
      (await ask(follower, "/ready")).status,
    ];
    expect(statuses).toEqual([200, 503]);
  }, 10_000);
  held.mockRestore();
  await vi.waitFor(async () => expect((await ask(follower, "/ready")).status).toBe(200), 10_000);
  expect(follower.store.get("a")).not.toBeNull();
});

it("a node without its cluster lets an EventSource reconnect, and refuses other clients", async () => {
  const cluster = await start(2);
  await cluster.stop(2);
  const server = cluster.servers.get(1) as KvServer;
  const headers = { accept: "text/event-stream", "last-event-id": "7" };
  const [source, other] = await Promise.all([
    ask(server, "/watch", { headers }),
    ask(server, "/watch"),
  ]);
  expect([source.status, other.status]).toEqual([200, 503]);
  expect(await source.text()).toMatch(/^id: 7\nevent: error\ndata: \{"error":"unavailable"/);
});
