// TLS between nodes, which authenticate each other by certificate, and clients, which send a token.

import { readFileSync } from "node:fs";
import { connect as connectTls } from "node:tls";
import { afterEach, describe, expect, it } from "vitest";
import type { Message, NodeId } from "../../../src/raft/rules/index.ts";
import { FramedStream } from "../../../src/raft/transport/framed-stream.ts";
import { frameOf } from "../../../src/raft/transport/frames.ts";
import { helloReplyOf, valueOfHello } from "../../../src/raft/transport/handshake.ts";
import { connect, type StreamSecurity } from "../../../src/raft/transport/sockets.ts";
import { TcpTransport } from "../../../src/raft/transport/tcp.ts";
import type { TcpOptions } from "../../../src/raft/transport/tcp-options.ts";
import { EventLog } from "./event-log.ts";

const pem = (name: string) =>
  readFileSync(new URL(`certificates/${name}`, import.meta.url), "utf8");
const node = { cert: pem("node.pem"), key: pem("node.key"), ca: pem("ca.pem") };
const stranger = { cert: pem("stranger.pem"), key: pem("stranger.key"), ca: pem("ca.pem") };

const opened: TcpTransport[] = [];
afterEach(async () => {
  for (const transport of opened.splice(0)) await transport.close();
});

async function open(id: NodeId, options: Partial<TcpOptions>) {
  const events = new EventLog();
  const transport = new TcpTransport({
    id,
    cluster: "test",
    listen: { host: "127.0.0.1", port: 0 },
    observer: {
      connected: (peer) => events.add(`connected ${peer}`),
      disconnected: (peer, reason) => events.add(`disconnected ${peer}: ${reason}`),
      left: (_, peer, reason) => events.add(`left ${peer}: ${reason}`),
    },
    minBackoffMs: 1,
    maxBackoffMs: 5,
    ...options,
  });
  opened.push(transport);
  const deliver = ({ term }: Message) => events.add(`message ${term}`);
  await transport.open({ deliver, unreachable: () => {} });
  return { transport, events, peers: new Map([[id, transport.address]]) };
}

/** Connects as a client. Resolves to the node's answer, or to the reason why the connection closed. */
function connectClient(
  { transport }: { transport: TcpTransport },
  tls?: StreamSecurity,
  token?: string,
) {
  return new Promise((resolve) => {
    const hello = { role: "client", cluster: "test", token: token ?? null } as const;
    const stream: FramedStream = new FramedStream(
      connect(transport.address, tls, () => stream.send(valueOfHello(hello))),
      4_096,
      {
        value: (value) => {
          resolve(helloReplyOf(value));
          stream.destroy("done");
        },
        closed: resolve,
      },
    );
  });
}

it("connects nodes whose certificates have the same authority", async () => {
  const one = await open(1, { tls: node });
  const two = await open(2, { tls: node, peers: one.peers });
  await two.events.waitFor("connected 1");
  two.transport.send({ kind: "timeoutNow", from: 2, to: 1, term: 7 });
  await one.events.waitFor("message 7");
  expect(two.transport.peers()[0]?.connected).toBe(true);
});

it("refuses a node whose certificate has another authority", async () => {
  const one = await open(1, { tls: node });
  const two = await open(2, { tls: stranger, peers: one.peers });
  await two.events.waitFor(/refused: node 2 has no certificate that node 1 trusts/);
  expect(one.events.count("message")).toBe(0);
});

it("does not connect to a node whose certificate has another authority", async () => {
  const one = await open(1, { tls: stranger });
  const two = await open(2, { tls: node, peers: one.peers });
  await two.events.waitFor(/^disconnected 1: unable to verify/);
  expect(two.transport.peers()[0]?.connected).toBe(false);
});

it("drops a node that does not use TLS, and reports why", async () => {
  const one = await open(1, { tls: node });
  await open(2, { peers: one.peers });
  await one.events.waitFor(/^left null: .*(wrong version number|packet length|ssl)/i);
  expect(one.events.count("message")).toBe(0);
});

it("refuses a node without a certificate, also if it resumes a TLS session", async () => {
  const one = await open(1, { tls: node });
  const { host, port } = one.transport.address;
  const hello = frameOf(
    valueOfHello({
      role: "node",
      cluster: "test",
      from: 2,
      to: 1,
      address: null,
      service: null,
      clusterId: null,
    }),
  );
  const dial = (session?: Buffer) =>
    new Promise<{ readonly session: Buffer; readonly reused: boolean }>((resolve) => {
      let latest = Buffer.alloc(0);
      let reused = false;
      const socket = connectTls({ host, port, ca: node.ca, ...(session && { session }) }, () => {
        reused = socket.isSessionReused();
        socket.write(hello);
      });
      socket.on("session", (given) => {
        latest = given;
      });
      socket.on("error", () => {});
      socket.resume();
      socket.on("close", () => resolve({ session: latest, reused }));
    });
  const { session } = await dial();
  expect((await dial(session)).reused).toBe(true);
  await one.events.waitFor(/^left null: node 2 has no certificate/);
  await one.events.waitFor(/^left null: node 2 has no certificate/);
});

it("accepts clients with the token or a certificate", async () => {
  const acceptClient = () => ({ value: () => {}, closed: () => {} });
  const one = await open(1, { tls: node, token: "secret", acceptClient });
  const { ca } = node;
  expect(await connectClient(one, { ca }, "secret")).toEqual({ kind: "welcome" });
  const refused = { kind: "refused", reason: "the client did not send the cluster's token" };
  for (const token of [undefined, "", "secre", "secret.", "Secret"])
    expect(await connectClient(one, { ca }, token)).toEqual(refused);
  expect(await connectClient(one, node)).toEqual({ kind: "welcome" });
});

it("closes while a connection has not finished its TLS handshake", async () => {
  const one = await open(1, { tls: node });
  const closed = new Promise<void>((resolve) => {
    const silent = connect(one.transport.address, undefined, () => resolve(one.transport.close()));
    silent.handleWith({ received: () => {}, closed: () => {} });
  });
  await expect(closed).resolves.toBeUndefined();
});

describe("a transport without certificates", () => {
  // The constructor opens nothing.
  const make = (options: Partial<TcpOptions>) => () =>
    new TcpTransport({ id: 1, cluster: "test", listen: { host: "0.0.0.0", port: 0 }, ...options });

  it.each(["0.0.0.0", "::", "", "raft-1", "127.0.0.1.example", undefined])(
    "refuses to listen at %j, even with a token",
    (host) => {
      const listen = { host: host as string, port: 0 };
      expect(make({ listen, token: "secret" })).toThrow(
        /certificates \(tls\), or exposure: "insecure"/,
      );
      expect(make({ listen, exposure: "trusted" as never })).toThrow("certificates");
      expect(make({ listen, exposure: "insecure" })).not.toThrow();
    },
  );

  it.each(["127.0.0.1", "127.3.2.1", "::1", "LocalHost"])("listens at %s", (host) => {
    expect(make({ listen: { host, port: 0 } })).not.toThrow();
  });
});
