// The order of responses on one HTTP connection, errors included, and the ways in which a connection ends.

import { once } from "node:events";
import { readFileSync } from "node:fs";
import { connect, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { expect, it, onTestFinished, vi } from "vitest";
import { type HttpOptions, HttpServer } from "../../../src/extras/kv/server/http-server.ts";
import { newNode } from "../../../src/raft/csp/index.ts";
import { ServerCluster } from "./servers.ts";

/** Starts an HTTP server of a node. Changes wait until `release` is called. */
async function start(options: Partial<HttpOptions> = {}) {
  const cluster = await ServerCluster.start(newNode, 1, { electionTimeoutMs: 60, heartbeatMs: 10 });
  onTestFinished(() => cluster.stopAll());
  const { service, store } = await cluster.leader();
  let release = () => {};
  const released = new Promise<void>((resolve) => {
    release = resolve;
  });
  const command = service.command.bind(service);
  const commands = vi.spyOn(service, "command");
  commands.mockImplementation((bytes) => released.then(() => command(bytes)));
  const access = { scheme: "http", token: undefined, hosts: new Set<string>() } as const;
  const defaults = { access, tls: undefined, maxConnections: 9, refused() {} };
  const http = new HttpServer(service, { ...defaults, ...options });
  const { port } = await http.listen({ host: "127.0.0.1", port: 0 });
  onTestFinished(() => http.close());
  const dial = () => connect(port, "127.0.0.1");
  const begun = () => vi.waitFor(() => expect(commands).toHaveBeenCalled(), 20_000);
  return { http, port, store, commands, dial, begun, release };
}

const head = (line: string, ...headers: string[]) =>
  [`${line} HTTP/1.1`, "host: localhost", ...headers, "\r\n"].join("\r\n");
const put = (key: string, ...headers: string[]) =>
  `${head(`PUT /kv/${key}`, "content-length: 1", ...headers)}x`;
const chunked = (...headers: string[]) =>
  head("PUT /kv/b", "transfer-encoding: chunked", ...headers);
const foreign = "origin: http://other";

/** Resolves to the statuses of all responses once the node has closed the connection. No cache may keep any of them. */
async function statusesOf(socket: Socket): Promise<number[]> {
  const text = Buffer.concat(await socket.toArray()).toString();
  for (const [each] of text.matchAll(/HTTP\/1\.1 [2-5].*?\r\n\r\n/gs))
    expect(each).toContain("\r\ncache-control: no-store\r\n");
  return [...text.matchAll(/HTTP\/1\.1 (\d+)/g)].map(([, status]) => Number(status));
}

it.each([
  ["bytes beyond Content-Length", '"}', 400],
  ["a malformed header", put("b", "no colon"), 400],
  ["a malformed chunk", `${chunked()}1\r\nx\r\nzz\r\n`, 400],
  ["no Host", "PUT /kv/b HTTP/1.1\r\n\r\n", 400],
  ["a foreign origin", put("b", foreign), 403],
  ["a foreign origin and no body", head("HEAD /kv/b", foreign), 403],
  ["a foreign origin and a malformed chunk", `${chunked(foreign)}zz\r\n`, 403],
  ["a large body", head("PUT /kv/b", "content-length: 500000") + "x".repeat(500_000), 413],
  ["a large chunk", `${chunked()}80000\r\n${"x".repeat(0x80000)}\r\n0\r\n\r\n`, 413],
  ["an expectation", put("b", "expect: much"), 417],
  ["large headers", put("b", `x: ${"x".repeat(17_000)}`), 431],
  ["Connection: close", head("GET /kv/a", "connection: close"), 200],
  ["HTTP/1.0", "GET /kv/a HTTP/1.0\r\nhost: localhost\r\nconnection: keep-alive\r\n\r\n", 200],
])("a request with %s is answered in its turn, and is the last", async (_, request, status) => {
  const { http, commands, dial, begun, release } = await start();
  const socket = dial();
  socket.write(put("a") + request + put("c"));
  await begun();
  release();
  expect(await statusesOf(socket)).toEqual([201, status]);
  await http.close();
  expect(commands).toHaveBeenCalledTimes(1);
});

it("a server that closes answers the request in progress, and performs no later one", async () => {
  const { http, commands, dial, begun, release } = await start();
  const socket = dial();
  socket.write(put("a") + put("b") + put("c"));
  await begun();
  const finished = http.finish(1e6);
  release();
  expect(await statusesOf(socket)).toEqual([201]);
  await finished;
  expect(commands).toHaveBeenCalledTimes(1);
});

it.each([
  ["", [201, 200]],
  ["PUT /kv", [201, 200, 400]],
  [put("b").slice(0, -1), [201, 200, 400]],
  [head("GET /watch"), [201, 200, 200]],
])("a client that closes its side after %j gets every response", async (rest, statuses) => {
  const { store, dial, begun, release } = await start();
  const socket = dial().end(put("a") + head("GET /kv/a") + rest);
  await begun();
  release();
  expect(await statusesOf(socket)).toEqual(statuses);
  expect([store.size, store.watchers]).toEqual([1, 0]);
});

it("a client that closes its side of a TLS connection gets its response", async () => {
  const [cert = "", key = "", ca = ""] = ["node.pem", "node.key", "ca.pem"].map((name) =>
    readFileSync(new URL(`../../raft/transport/certificates/${name}`, import.meta.url), "utf8"),
  );
  const { port, begun, release } = await start({ tls: { cert, key, ca } });
  const socket = connectTls({ port, host: "127.0.0.1", ca });
  await once(socket, "secureConnect");
  socket.end(put("a"));
  await begun();
  release();
  expect(await statusesOf(socket)).toEqual([201]);
});

it("a watch asks proxies not to buffer it, and ends when its client leaves", async () => {
  const { store, dial } = await start();
  const socket = dial();
  socket.write(head("GET /watch"));
  expect(String((await once(socket, "data"))[0])).toContain("x-accel-buffering: no");
  await statusesOf(socket.end());
  expect(store.watchers).toBe(0);
});

it.each([
  ["headers", put("b").slice(0, 20)],
  ["body", put("b").slice(0, -1)],
])("late %s time out only after the requests before them are answered", async (_, part) => {
  const { store, dial, begun, release } = await start({ requestMs: 300 });
  const [waiting, slow] = [dial(), dial()];
  waiting.write(put("a") + part);
  slow.write(put("c") + part);
  await begun();
  // Once a later connection has timed out, Node has reported both as late.
  const alone = dial();
  alone.write(part);
  expect(await statusesOf(alone)).toEqual([408]);
  waiting.end(put("b").slice(part.length));
  release();
  expect(await statusesOf(waiting)).toEqual([201, 201]);
  expect(await statusesOf(slow)).toEqual([201, 408]);
  expect(store.size).toBe(3);
});

it("a client is not blamed for the time in which the node does not read", {
  tags: "slow-platform",
}, async () => {
  const { dial, begun, release } = await start({ requestMs: 600 });
  const socket = dial();
  const request = put("a", `x: ${"x".repeat(2_000)}`);
  socket.end(request.repeat(400));
  await begun();
  const alone = dial();
  alone.write("PUT");
  expect(await statusesOf(alone)).toEqual([408]);
  release();
  expect(await statusesOf(socket)).toEqual([201, ...Array.from({ length: 399 }, () => 200)]);
});
