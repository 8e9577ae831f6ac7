// What clients can make a node hold: connections, answers, pipelined requests, and changes that are under way.

import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { expect, it, onTestFinished, vi } from "vitest";
import { type KvServerOptions, QuotaError } from "../../../src/extras/kv/index.ts";
import { valueOfRequest } from "../../../src/extras/kv/protocol.ts";
import { HttpServer } from "../../../src/extras/kv/server/http-server.ts";
import { newNode } from "../../../src/raft/csp/index.ts";
import { FrameReader, frameOf } from "../../../src/raft/transport/frames.ts";
import { valueOfHello } from "../../../src/raft/transport/handshake.ts";
import { type TcpOptions, TcpTransport } from "../../../src/raft/transport/index.ts";
import { ServerCluster } from "./servers.ts";

const anyPort = { host: "127.0.0.1", port: 0 };
const hello = frameOf(valueOfHello({ role: "client", cluster: "goroutine-kit", token: null }));
const eventually = (check: () => unknown) => vi.waitFor(check, 20_000);
const times = <T>(count: number, make: (at: number) => T) =>
  Array.from({ length: count }, (_, at) => make(at));

async function start(options: Partial<KvServerOptions> = {}) {
  const cluster = await ServerCluster.start(newNode, 1, options);
  onTestFinished(() => cluster.stopAll());
  return { client: cluster.client(), server: await cluster.leader() };
}

async function dial(port = 0): Promise<Socket> {
  const socket = connect(port, "127.0.0.1").on("error", () => {});
  onTestFinished(() => void socket.destroy());
  await once(socket, "connect");
  return socket;
}

async function openTransport(id: number, options: Partial<TcpOptions>): Promise<TcpTransport> {
  const transport = new TcpTransport({ id, cluster: "goroutine-kit", listen: anyPort, ...options });
  await transport.open({ deliver() {}, unreachable() {} });
  onTestFinished(() => transport.close());
  return transport;
}

/** Resolves to a count once it has stayed the same, and above 0, for 200 turns of the event loop. */
async function settled(count: () => number): Promise<number> {
  for (let [last, turns] = [0, 0]; turns < 200; last = count()) {
    await new Promise((resolve) => setTimeout(resolve));
    turns = last > 0 && count() === last ? turns + 1 : 0;
  }
  return count();
}

it("neither clients nor silent callers take the room of nodes, and each refusal has a reason", async () => {
  const reasons: string[] = [];
  const { address } = await openTransport(1, {
    maxStreams: 2,
    silenceMs: 1e6,
    acceptClient: () => ({ value() {}, closed() {} }),
    observer: { left: (_remote, _node, reason) => reasons.push(reason) },
  });
  for (let client = 0; client < 3; client++) {
    const socket = await dial(address.port);
    socket.write(Buffer.concat([hello, frameOf(null)]));
    await once(socket, "data");
  }
  await eventually(() => expect(reasons).toEqual([expect.stringContaining("has 2 clients")]));
  for (let caller = 0; caller < 3; caller++) await dial(address.port);
  const node = await openTransport(2, { peers: new Map([[1, address]]) });
  await eventually(() => expect(node.peers()[0]?.connected).toBe(true));
  expect(reasons.at(-1)).toContain("2 connections of nodes and unknown callers");
});

it("a client that is not read does not count as silent", async () => {
  const left = vi.fn<() => void>();
  const { address } = await openTransport(1, {
    pingMs: 20,
    silenceMs: 200,
    acceptClient(stream) {
      stream.pause();
      return { value() {}, closed() {} };
    },
    observer: { left },
  });
  const socket = await dial(address.port);
  socket.write(hello);
  await eventually(() => expect(socket.readableLength).toBeGreaterThan(30 * frameOf(null).length));
  expect(left).not.toHaveBeenCalled();
});

it("an HTTP connection beyond the limit is reported", async () => {
  const [{ server }, refused] = [await start(), vi.fn<() => void>()];
  const access = { scheme: "http", token: undefined, hosts: new Set<string>() } as const;
  const options = { access, tls: undefined, maxConnections: 1, refused };
  const http = new HttpServer(server.service, options);
  const { port } = await http.listen(anyPort);
  onTestFinished(() => http.close());
  await dial(port);
  await once(await dial(port), "close");
  expect(refused.mock.calls).toEqual([[expect.any(String), expect.stringContaining("1 HTTP")]]);
});

it("a client's reads are answered only as fast as it takes the answers", {
  tags: "slow-platform",
}, async () => {
  const { client, server } = await start();
  await client.set("a", new Uint8Array(400_000));
  const gets = vi.spyOn(server.store, "get");
  const socket = await dial(server.transport.address.port);
  const get = (id: number) =>
    frameOf(valueOfRequest({ id: id + 1, kind: "get", key: "a", consistency: "quorum" }));
  socket.write(Buffer.concat([hello, ...times(300, get)]));
  expect(await settled(() => gets.mock.calls.length)).toBeLessThan(60);
  const [reader, ids] = [new FrameReader(1e6), new Set<unknown>()];
  for await (const piece of socket) {
    for (const value of reader.read(piece))
      if (Array.isArray(value) && typeof value[0] === "number" && value[0] > 0) ids.add(value[0]);
    if (ids.size === 300) break;
    // A ping, without which a slow run would count as silent.
    socket.write(frameOf(null));
  }
  expect([ids.size, gets.mock.calls.length]).toEqual([300, 300]);
});

it("a flood of requests from several clients is taken in over many turns, and all are answered", {
  tags: "slow-platform",
}, async () => {
  const { server } = await start();
  const { service } = server;
  const entryQuery = service.entryQuery.bind(service);
  let [inTurn, most, answers] = [0, 0, 0];
  service.entryQuery = (key) => {
    if (inTurn++ === 0) setImmediate(() => (inTurn = 0));
    most = Math.max(most, inTurn);
    return entryQuery(key);
  };
  const get = frameOf(valueOfRequest({ id: 1, kind: "get", key: "a", consistency: "local" }));
  const sockets = await Promise.all(times(5, () => dial(server.transport.address.port)));
  for (const socket of sockets) {
    const reader = new FrameReader(1e6);
    socket.on("data", (piece: Uint8Array) => {
      answers += [...reader.read(piece)].filter((value) => value !== null).length;
    });
    socket.write(Buffer.concat([hello, ...times(4_000, () => get)]));
  }
  await eventually(() => expect(answers).toBe(5 * (1 + 4_000)));
  expect(most).toBeLessThan(2_100);
});

const request = (method: string, path: string, body = "") =>
  `${method} ${path} HTTP/1.1\r\nhost: localhost\r\ncontent-length: ${body.length}\r\n\r\n${body}`;

it("pipelined requests take effect in their order, also beyond the number that may wait", {
  tags: "slow-platform",
}, async () => {
  const { server } = await start();
  const socket = await dial(server.httpAddress?.port);
  const pair = (at: number) => request("PUT", "/kv/a", `<${at}>`) + request("GET", "/kv/a");
  socket.write(`${times(1_000, pair).join("")}GET /health HTTP/1.0\r\nhost: localhost\r\n\r\n`);
  const text = Buffer.concat(await socket.toArray()).toString();
  expect(text.match(/<\d+>/g)).toEqual(times(1_000, (at) => `<${at}>`));
});

it.each([0, 100_000])(
  "an HTTP client that does not read is not read either, with bodies of %i bytes",
  async (bytes) => {
    const { client, server } = await start();
    await client.set("a", new Uint8Array(400_000));
    const gets = vi.spyOn(server.store, "get");
    const socket = await dial(server.httpAddress?.port);
    const get = request("GET", "/kv/a", "x".repeat(bytes));
    const piece = Buffer.from(get.repeat(Math.ceil(100_000 / get.length)));
    let sent = 0;
    const send = () => ++sent < 400 && socket.write(piece, (error) => error || send());
    send();
    expect(await settled(() => sent)).toBeLessThan(400);
    expect(gets.mock.calls.length).toBeLessThan(60);
  },
);

it("pipelined changes are made even if the client leaves without reading", async () => {
  const { server } = await start();
  const socket = await dial(server.httpAddress?.port);
  socket.end(times(5, (at) => request("PUT", `/kv/${at}`, "x")).join(""));
  await eventually(() => expect(server.store.size).toBe(5));
});

it("concurrent changes fill the quota and no more", async () => {
  const { client, server } = await start({ limits: { maxStoreBytes: 10 * (256 + 2 + 1_000) } });
  const outcomes = await Promise.allSettled(
    times(50, (at) => client.set(`${10 + at}`, new Uint8Array(1_000))),
  );
  const refusals = outcomes.flatMap((each) => (each.status === "rejected" ? [each.reason] : []));
  expect(refusals).toEqual(times(40, () => expect.any(QuotaError)));
  expect(server.store.size).toBe(10);
});

it("concurrent changes that only together exceed the quota replace each other, in order", async () => {
  const { client } = await start({ limits: { maxStoreBytes: 5_000 } });
  const versions = await Promise.all(
    times(50, (at) => client.set("a", new Uint8Array(at % 2 === 0 ? 1_500 : 1))),
  );
  expect(versions).toEqual(versions.toSorted((a, b) => a - b));
});
