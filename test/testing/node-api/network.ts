// The verdicts on sockets and DNS. Every connection and query goes to a server of this file.

import { once } from "node:events";
import { onTestFinished, vi } from "vitest";
import {
  type Any,
  builtin,
  calledBack,
  closedLater,
  LOOPBACK,
  listening,
  type Row,
  rows,
} from "./table.ts";

const [dgram, dns, http, http2, net, tls] = "dgram dns http http2 net tls".split(" ").map(builtin);

async function udp(): Promise<Any> {
  const socket = closedLater(dgram.createSocket("udp4"), "unref");
  await once(socket.bind(0, LOOPBACK), "listening");
  return socket;
}

/** A name server that knows no name. */
const nameServer = await udp();
nameServer.on("message", (query: Buffer, { port }: Any) => {
  query.writeUInt16BE(0x8183, 2);
  nameServer.send(query, port, LOOPBACK);
});
const nameServers = [`${LOOPBACK}:${nameServer.address().port}`];

/** Points a resolver at that server, and makes sure that it has no other. */
function confined(resolver: Any): Any {
  resolver.setServers(nameServers);
  if (resolver.getServers().join() !== nameServers.join()) throw new Error("other name servers");
  return resolver;
}

const QUERIES =
  "resolve resolve4 resolve6 resolveAny resolveCaa resolveCname resolveMx resolveNaptr resolveNs resolvePtr resolveSoa resolveSrv resolveTlsa resolveTxt reverse";
const subjectOf = (query: string) => (query === "reverse" ? LOOPBACK : "name.test");

/** These two would ask the system's resolver, so they are not called. The run only gets to see the request that Node lists. */
function listRequestOf(name: string): Promise<never> {
  const listed = process.getActiveResourcesInfo();
  const request = name === "lookup" ? "GetAddrInfoReqWrap" : "GetNameInfoReqWrap";
  const spy = vi.spyOn(process, "getActiveResourcesInfo").mockReturnValue([...listed, request]);
  onTestFinished(() => spy.mockRestore());
  return new Promise(() => {});
}

const web = await listening(http.createServer());
const address = { host: LOOPBACK, port: web.address().port };
const origin = `//${LOOPBACK}:${address.port}`;

async function socket(): Promise<unknown> {
  const connected = closedLater(net.connect(address), "destroy");
  await once(connected, "connect");
  return connected;
}

/** A request that the server has got and not answered. */
async function exchange(): Promise<unknown> {
  const server = await listening(http.createServer());
  const client = http.get({ host: LOOPBACK, port: server.address().port, agent: false });
  closedLater(client, "destroy");
  const [request, response] = await once(server, "request");
  return { server, client, request, response };
}

async function exchange2(): Promise<unknown> {
  const server = await listening(http2.createServer());
  const session = http2.connect(`http://${LOOPBACK}:${server.address().port}`);
  closedLater(session, "destroy").on("stream", (pushed: unknown) => closedLater(pushed, "destroy"));
  const client = closedLater(session.request(), "destroy");
  const [request, response] = await once(server, "request");
  await calledBack(session, "ping");
  return { server, session, client, request, response };
}

async function secureSocket(): Promise<unknown> {
  const [psk, options] = [Buffer.alloc(16), { ciphers: "PSK", maxVersion: "TLSv1.2" }];
  const server = await listening(tls.createServer({ ...options, pskCallback: () => psk }));
  const client = tls.connect(server.address().port, LOOPBACK, {
    ...options,
    pskCallback: () => ({ psk, identity: "test" }),
    checkServerIdentity() {},
  });
  await once(closedLater(client, "destroy"), "secureConnect");
  return client;
}

const connected = (made: unknown, event = "connect") =>
  once(closedLater(made as Any, "destroy"), event);
const IDLE = { blindSpot: "the `setTimeout` of a socket" };
const idle = (on: Any) => calledBack(on, "setTimeout", 1000);
const SESSION = { blindSpot: "writing to or closing an HTTP/2 stream" };

// biome-ignore format: a table
export const networkRows: Row[] = [
  rows("dns", QUERIES, "RealIOError", (name) => calledBack(dns, name, subjectOf(name)), () => void confined(dns)),
  rows("dns/promises", QUERIES, "RealIOError", (name) => dns.promises[name](subjectOf(name)), () => void confined(dns.promises)),
  rows("dns.Resolver", QUERIES, "RealIOError", (name, on) => calledBack(on, name, subjectOf(name)), () => confined(new dns.Resolver())),
  rows("dns", "lookup lookupService", "RealIOError", listRequestOf),
  rows("dns/promises", "lookup lookupService", "RealIOError", listRequestOf),
  rows("dgram.Socket", "bind", "virtual", (name) => calledBack(dgram.createSocket("udp4").unref(), name, 0, LOOPBACK)),
  rows("dgram.Socket", "close", "virtual", (name, on) => calledBack(on, name), udp),
  rows("dgram.Socket", "connect", "virtual", (name, on) => calledBack(on, name, on.address().port, LOOPBACK), udp),
  rows("dgram.Socket", "send", "RealIOError", (name, on) => { on[name]("text", on.address().port, LOOPBACK); return once(on, "message"); }, udp),
  rows("dgram", "createSocket", { blindSpot: "data on an open socket" }, () => new Promise((got) => dgram.createSocket("udp4", got).unref().bind(0, LOOPBACK))),
  rows("net", "connect createConnection", "RealIOError", (name) => connected(net[name](address))),
  rows("net", "createServer", { blindSpot: "a connection to a server" }, async () => once(await listening(net.createServer()), "connection")),
  rows("net.Server", "close getConnections", "virtual", (name, on) => calledBack(on, name), () => listening(net.createServer())),
  rows("net.Socket", "end write", "RealIOError", (name, on) => once(on[name]("G") && on, "data"), socket),
  rows("net.Socket", "setTimeout", IDLE, (_, on) => idle(on), socket),
  rows("tls", "connect", "RealIOError", () => connected(tls.connect(address))),
  rows("tls.TLSSocket", "renegotiate", "RealIOError", (name, on) => calledBack(on, name, {}), secureSocket),
  ["http", "https"].flatMap((scheme) => [
    rows(scheme, "get request", "RealIOError", (name) => connected(builtin(scheme)[name](`${scheme}:${origin}`, { agent: false }).end(), "response")),
    rows(`${scheme}.Agent`, "createConnection", "RealIOError", () => connected(new (builtin(scheme).Agent)().createConnection(address))),
  ]).flat(),
  rows("http.ClientRequest", "setTimeout", IDLE, (_, { client }) => idle(client), exchange),
  rows("http.IncomingMessage", "setTimeout", IDLE, (_, { request }) => idle(request), exchange),
  rows("http.OutgoingMessage", "setTimeout", IDLE, (_, { response }) => idle(response), exchange),
  rows("http.Server", "setTimeout", IDLE, (_, { server }) => idle(server), exchange),
  rows("http.ServerResponse", "writeContinue writeProcessing", "RealIOError", (name, { client, response }) => { response[name](); return once(client, "information"); }, exchange),
  rows("http.ServerResponse", "writeEarlyHints", "RealIOError", (name, { client, response }) => { response[name]({ link: "</a>; rel=preload" }); return once(client, "information"); }, exchange),
  rows("http.ServerResponse", "writeInformation", "RealIOError", (name, { client, response }) => { response[name](102); return once(client, "information"); }, exchange),
  rows("http2", "connect", "RealIOError", () => connected(http2.connect(`http:${origin}`))),
  rows("http2.Http2ServerCommon", "setTimeout", IDLE, (_, { server }) => idle(server), exchange2),
  rows("http2.Http2ServerRequest", "setTimeout", IDLE, (_, { request }) => idle(request), exchange2),
  rows("http2.Http2ServerResponse", "setTimeout", IDLE, (_, { response }) => idle(response), exchange2),
  rows("http2.Http2Session", "setTimeout", IDLE, (_, { session }) => idle(session), exchange2),
  rows("http2.Http2Stream", "setTimeout", IDLE, (_, { client }) => idle(client), exchange2),
  rows("http2.Http2ServerResponse", "end write", SESSION, (name, { client, response }) => { response[name]("text"); return once(client, "data"); }, exchange2),
  rows("http2.Http2ServerResponse", "createPushResponse", "RealIOError", (name, { session, response }) => { response[name]({}, () => {}); return once(session, "stream"); }, exchange2),
  rows("http2.ServerHttp2Stream", "pushStream", "RealIOError", (name, { session, response }) => { response.stream[name]({}, () => {}); return once(session, "stream"); }, exchange2),
  rows("http2.Http2Session", "close", SESSION, (name, { session }) => calledBack(session, name), exchange2),
  rows("http2.Http2Session", "ping", "RealIOError", (name, { session }) => calledBack(session, name), exchange2),
  rows("http2.ClientHttp2Session", "request", "RealIOError", (_, { session }) => connected(session.request(), "response"), exchange2),
  rows("http2.Http2Session", "settings", "RealIOError", (name, { session }) => calledBack(session, name, {}), exchange2),
  rows("http2.Http2Stream", "close", SESSION, (name, { client, request }) => { client[name](); return once(request, "close"); }, exchange2),
  rows("web-globals/fetch", "fetch", "RealIOError", () => fetch(`http:${origin}`)),
  rows("globalThis", "WebSocket", "RealIOError", () => once(new WebSocket(`ws:${origin}`), "open")),
].flat();
