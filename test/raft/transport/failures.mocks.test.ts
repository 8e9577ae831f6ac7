// A peer that stalls for good at any stage, or a failure, must leave the TCP transport with no socket open.

import { once } from "node:events";
import { readFileSync } from "node:fs";
import { type AddressInfo, connect, createServer, Server, Socket } from "node:net";
import { connect as connectTls, TLSSocket, type TlsOptions } from "node:tls";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { sleep } from "../../../src/index.ts";
import { FramedStream } from "../../../src/raft/transport/framed-stream.ts";
import { FrameReader, frameOf } from "../../../src/raft/transport/frames.ts";
import { valueOfHello, valueOfHelloReply } from "../../../src/raft/transport/handshake.ts";
import { type TcpOptions, TcpTransport } from "../../../src/raft/transport/index.ts";
import { ByteStream } from "../../../src/raft/transport/sockets.ts";
import { EventLog } from "./event-log.ts";

// Shortens the ten seconds that a TLS handshake may take.
vi.mock("node:tls", async (original) => {
  const real = await original<typeof import("node:tls")>();
  const hurried = (options: TlsOptions, accept: () => void) =>
    real.createServer(
      { ...options, handshakeTimeout: Number(options.handshakeTimeout) / 50 },
      accept,
    );
  return { ...real, createServer: hurried };
});

const pem = (name: string) =>
  readFileSync(new URL(`certificates/${name}`, import.meta.url), "utf8");
const certificates = { cert: pem("node.pem"), key: pem("node.key"), ca: pem("ca.pem") };
const host = "127.0.0.1";
const receiver = { deliver() {}, unreachable() {} };
const caller = { cluster: "test", from: 2, address: null, service: null, clusterId: null };
const helloTo = (to: number) => frameOf(valueOfHello({ ...caller, role: "node", to }));
const clientHello = frameOf(valueOfHello({ role: "client", cluster: "test", token: null }));
const welcome = frameOf(valueOfHelloReply({ kind: "welcome" }));
/** On a busy machine, the limit of an earlier stage may expire first. */
const timedOut = /handshake timeout|no hello in time|silent for|called node 9/;
const partOfFrame = welcome.subarray(0, 6);

/** Begins to open node 1, and returns it with its listener. */
function opening(options: Partial<TcpOptions> = {}) {
  using listen = vi.spyOn(Server.prototype, "listen");
  const transport = new TcpTransport({
    id: 1,
    cluster: "test",
    listen: { host, port: 0 },
    pingMs: 10,
    silenceMs: 50,
    acceptClient: () => ({ value() {}, closed() {} }),
    ...options,
  });
  onTestFinished(() => transport.close());
  const opened = transport.open(receiver);
  return { transport, opened, listener: listen.mock.contexts[0] as Server };
}

/** Keeps a peer's socket until the test ends. */
function kept(socket: Socket): Socket {
  onTestFinished(() => void socket.destroy());
  return socket.on("error", () => {});
}

const closed = (socket: Socket) =>
  new Promise((resolve) => {
    socket.once("close", resolve);
  });

/** Calls a node without ever hanging up, and returns its reason once it has closed its own socket. */
async function whyDropped(tls: TcpOptions["tls"], act: (socket: Socket) => void) {
  const left = vi.fn<(...values: unknown[]) => void>();
  const { transport, opened, listener } = opening({ tls, observer: { left } });
  await opened;
  act(kept(connect({ ...transport.address, allowHalfOpen: true })));
  await closed((await once(listener, "connection"))[0]);
  await expect.poll(() => left).toHaveBeenCalledOnce();
  return left.mock.lastCall?.[2];
}

/** Returns the peers of node 1: a node 2 that never hangs up. */
async function peersWith(accept: (socket: Socket) => void) {
  const server = createServer({ allowHalfOpen: true }, (socket) => accept(kept(socket)));
  onTestFinished(() => void server.close());
  await once(server.listen(0, host), "listening");
  return new Map([[2, { host, port: (server.address() as AddressInfo).port }]]);
}

/** Has node 1 call a peer, and returns its reason once it has closed that socket. */
async function whyHungUp(tls: TcpOptions["tls"], act: (socket: Socket) => void) {
  using dial = vi.spyOn(Socket.prototype, "connect");
  const { transport, opened } = opening({ tls, peers: await peersWith(act) });
  await opened;
  await closed(dial.mock.contexts[0] as Socket);
  return transport.whyUnreachable(2);
}

describe.each([
  ["before", []],
  ["during", [22, 3, 3, 0, 100]],
])("a peer that falls silent %s the TLS handshake", (_stage, bytes) => {
  const act = (socket: Socket) => socket.write(Uint8Array.from(bytes));
  it("is dropped if it called", () =>
    expect(whyDropped(certificates, act)).resolves.toBe("TLS handshake timeout"));
  it("is dropped if it was called", () =>
    expect(whyHungUp(certificates, act)).resolves.toContain("silent for 50 ms"));
});

describe.each([
  ["TCP", undefined],
  ["TLS", certificates],
])("over %s, a node", (_name, tls) => {
  const secured = (socket: Socket) => (tls ? kept(connectTls({ socket, host, ...tls })) : socket);

  it.each([
    ["before its hello", []],
    ["during its hello", [partOfFrame]],
    ["after its hello", [helloTo(1)]],
    ["during a message", [helloTo(1), partOfFrame]],
    ["during a client's request", [clientHello, partOfFrame]],
    ["after a refusal", [helloTo(9)]],
  ])("drops a caller that falls silent %s", (_stage, frames) =>
    expect(
      whyDropped(tls, (socket) => secured(socket).write(Buffer.concat(frames))),
    ).resolves.toMatch(timedOut),
  );

  it("drops a refused caller that keeps sending", () =>
    expect(
      whyDropped(tls, (socket) => {
        const stream = secured(socket);
        stream.write(helloTo(9));
        const timer = setInterval(() => stream.write(frameOf(null)), 5);
        onTestFinished(() => clearInterval(timer));
      }),
    ).resolves.toMatch(timedOut));

  it.each([
    ["before its welcome", []],
    ["during its welcome", [partOfFrame]],
    ["after its welcome", [welcome]],
    ["during a report", [welcome, partOfFrame]],
  ])("hangs up on a peer that falls silent %s", (_stage, frames) =>
    expect(
      whyHungUp(tls, (socket) => {
        const stream = tls ? kept(new TLSSocket(socket, { isServer: true, ...tls })) : socket;
        stream.once("data", () => stream.write(Buffer.concat(frames)));
      }),
    ).resolves.toContain("silent for 50 ms"),
  );

  it("reports each error of its listener, and keeps listening", async () => {
    const left = vi.fn<(...values: unknown[]) => void>();
    const { opened, listener } = opening({ tls, observer: { left } });
    await opened;
    for (let count = 0; count < 3; count++) listener.emit("error", new Error("accept ENFILE"));
    expect(left.mock.calls).toEqual(Array(3).fill(["an unknown address", null, "accept ENFILE"]));
    expect(listener.listening).toBe(true);
  });
});

it("does not buffer what arrives on a stream that it has ended", () => {
  using read = vi.spyOn(FrameReader.prototype, "read");
  const socket = kept(new Socket());
  new FramedStream(new ByteStream(socket), 100, { value() {}, closed() {} }).end("refused");
  socket.emit("data", welcome);
  expect(read).not.toHaveBeenCalled();
});

it("frees its port if it is closed while it opens", async () => {
  const { transport, opened, listener } = opening();
  await Promise.all([transport.close(), opened]);
  expect(listener.listening).toBe(false);
});

it("frees its port if it fails to open", async () => {
  const { opened, listener } = opening({ peers: new Map([[2, { host, port: 70_000 }]]) });
  await expect(opened).rejects.toMatchObject({ code: "ERR_SOCKET_BAD_PORT" });
  expect(listener.listening).toBe(false);
});

it.each([
  ["close", 1],
  ["removePeer", 1],
  ["setPeer", 2],
] as const)(
  "makes no stray call if its observer answers a failure with %s",
  async (verb, calls) => {
    using dial = vi.spyOn(Socket.prototype, "connect");
    const events = new EventLog();
    const peers = await peersWith((socket) => events.lines.length === 0 && socket.destroy());
    let answered: unknown;
    function disconnected(): void {
      events.add("disconnected");
      answered = transport[verb](2, peers.get(2) as never);
    }
    const { transport } = opening({
      peers,
      minBackoffMs: 1,
      silenceMs: 60_000,
      observer: { disconnected },
    });
    await events.waitFor("disconnected");
    await answered;
    // Timers fire in order, so the backoff has ended by then.
    await sleep(5);
    expect(dial).toHaveBeenCalledTimes(calls);
  },
);
