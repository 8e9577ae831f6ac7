/**
 * The HTTP server of a node. No other file of the store imports `node:` modules.
 *
 * Invariants:
 * - A request is authorised before its body is read. The size of the body and the time to receive it are
 *   limited.
 * - A refusal reaches a client that is still sending. The rest of its request is discarded before the connection
 *   closes, since closing it with unread data would reset it.
 * - No cache may keep a response. It would be stale, and another cluster at this address could reuse its tag.
 * - A client that closes only its own side of the connection still gets its responses.
 * - Changes of a watch are sent only as fast as the client reads them. The watch ends when the client
 *   closes its side, which looks the same as if it had left.
 * - Requests that only the leader can handle are forwarded to it, once. They are never repeated, because the
 *   change could have been made.
 * - When the server closes, it first answers the requests in progress, within a time limit.
 */

import {
  Agent,
  createServer,
  type IncomingMessage,
  request as requestPlain,
  type Server,
  type ServerResponse,
  STATUS_CODES,
} from "node:http";
import {
  createServer as createTlsServer,
  request as requestEncrypted,
  Agent as TlsAgent,
} from "node:https";
import { type Socket, Server as TcpServer } from "node:net";
import { finished, pipeline } from "node:stream/promises";
import { checkServerIdentity, type PeerCertificate } from "node:tls";
import { type Address, describeAddress, parseAddress } from "../../../raft/transport/address.ts";
import { descriptors, drained, startServer } from "../../../raft/transport/sockets.ts";
import type { TlsCertificates } from "../../../raft/transport/tcp-options.ts";
import { refusalOf } from "../protocol.ts";
import { ChangeFeed } from "../store/change-feed.ts";
import { respondTo } from "./http.ts";
import { denialOf, type HttpAccess } from "./http-access.ts";
import { type AwaitEarlier, Pipeline } from "./http-pipeline.ts";
import {
  forwardedHeader,
  headDenialOf,
  MAX_HEADER_BYTES,
  malformed,
  Query,
  targetOf,
} from "./http-request.ts";
import { errorResponse, type HttpResponse, type Leader } from "./http-response.ts";
import type { KvService } from "./service.ts";
import { changeEvent, errorEvent, sendChanges } from "./watches.ts";

export interface HttpOptions {
  readonly access: HttpAccess;
  /** If undefined, connections are not encrypted. */
  readonly tls: TlsCertificates | undefined;
  /** The maximum number of connections. Further ones are closed immediately. */
  readonly maxConnections: number;
  /**
   * Called when a connection is closed because of that limit or the lack of file descriptors, or
   * cannot be accepted.
   */
  readonly refused: (remote: string, reason: string) => void;
  /** The time for a request to arrive, and the interval at which Node checks it. Default: 30 seconds. */
  readonly requestMs?: number;
}

export class HttpServer {
  readonly #service: KvService;
  readonly #access: HttpAccess;
  readonly #server: Server;
  readonly #refused: HttpOptions["refused"];
  /** The connections to the leader. */
  readonly #agent: Agent;
  readonly #requestMs: number;
  /** The responses that are not complete yet, each with the promise of its end. */
  readonly #responses: Map<ServerResponse, Promise<unknown>> = new Map();
  readonly #pipelines: WeakMap<Socket, Pipeline> = new WeakMap();
  readonly #feeds: Set<ChangeFeed> = new Set();
  /** Resolves once all connections have ended; null until `finish` is called. */
  #closed: Promise<void> | null = null;

  constructor(service: KvService, options: HttpOptions) {
    const { access, tls, maxConnections, refused, requestMs = 30_000 } = options;
    this.#requestMs = requestMs;
    this.#service = service;
    this.#access = access;
    this.#refused = refused;
    this.#agent = agentFor(tls);
    const limits = {
      maxHeaderSize: MAX_HEADER_BYTES,
      requestTimeout: requestMs,
      headersTimeout: Math.ceil(requestMs / 3),
      connectionsCheckingInterval: requestMs,
      // Node's own refusals would bypass the pipeline.
      requireHostHeader: false,
    };
    const handle = (request: IncomingMessage, response: ServerResponse) =>
      this.#handle(request, response);
    this.#server =
      tls === undefined
        ? createServer(limits, handle)
        : createTlsServer({ ...limits, cert: tls.cert, key: tls.key }, handle);
    this.#server.on("checkExpectation", handle);
    // Without these, Node drops the responses in progress when a client closes its side.
    Object.assign(this.#server, { httpAllowHalfOpen: true });
    this.#server.on("secureConnection", (socket: Socket) => {
      socket.allowHalfOpen = true;
    });
    this.#server.maxConnections = maxConnections;
    this.#server.on("drop", ({ remoteAddress: host = "?", remotePort: port = 0 } = {}) =>
      refused(
        describeAddress({ host, port }),
        `there are already ${maxConnections} HTTP connections, which is the limit`,
      ),
    );
    this.#server.on("clientError", (error, socket) =>
      this.#refuseMalformed(error, socket as Socket),
    );
  }

  /**
   * Starts listening, and returns the address with the actual port. Throws an error of the system, e.g.
   * EADDRINUSE.
   */
  listen(address: Address): Promise<Address> {
    return startServer(this.#server, address, "client", this.#refused);
  }

  /**
   * Stops accepting connections, ends the watches, and waits until the requests in progress are answered, but
   * at most `maxMs` milliseconds.
   */
  async finish(maxMs: number): Promise<void> {
    if (this.#closed === null) {
      if (!this.#server.listening) return;
      // `close` of an HTTP server would also close connections whose responses are not sent yet.
      this.#closed = new Promise((resolve) => {
        TcpServer.prototype.close.call(this.#server, () => resolve());
      });
      for (const feed of this.#feeds) feed.end();
      for (const response of this.#responses.keys())
        if (!response.headersSent) response.setHeader("connection", "close");
    }
    let timer: ReturnType<typeof setTimeout> | undefined;
    const timeout = new Promise<"late">((resolve) => {
      timer = setTimeout(resolve, maxMs, "late");
    });
    for (const ended of this.#responses.values())
      if ((await Promise.race([ended, timeout])) === "late") break;
    clearTimeout(timer);
  }

  /** Closes the server and all connections, after a short time for the requests in progress. */
  async close(): Promise<void> {
    await this.finish(CLOSE_MS);
    this.#server.closeAllConnections();
    // This also clears a timer that would keep the server in memory.
    this.#server.close();
    this.#agent.destroy();
    await this.#closed;
  }

  #pipelineOf(socket: Socket): Pipeline {
    return this.#pipelines.getOrInsertComputed(socket, () => new Pipeline(socket));
  }

  #handle(request: IncomingMessage, response: ServerResponse): void {
    const { socket } = request;
    response.setHeader("cache-control", "no-store");
    if (this.#closed !== null) response.setHeader("connection", "close");
    const serve = (awaitEarlier: AwaitEarlier) =>
      this.#serve(request, response, awaitEarlier).catch((error: unknown) => {
        // The client has received a part of the response, or has disconnected.
        if (response.headersSent || socket.destroyed) response.destroy();
        else answer(response, errorResponse(500, "internal", String(error)));
      });
    const forget = () => this.#responses.delete(response);
    const ended = this.#pipelineOf(socket).add(response, serve);
    this.#responses.set(response, ended.then(forget, forget));
  }

  async #serve(
    request: IncomingMessage,
    response: ServerResponse,
    awaitEarlier: AwaitEarlier,
  ): Promise<void> {
    const { socket, method = "GET" } = request;
    const [path, search] = targetOf(request.url);
    const header = (name: string) => {
      const value = request.headers[name];
      return typeof value === "string" ? value : null;
    };
    const maxBytes = this.#service.limits.maxValueBytes;
    const denial =
      headDenialOf(request.httpVersion, header) ?? denialOf(path, header, this.#access);
    const body = denial === null ? await bodyOf(request, maxBytes) : null;
    if (body === null) {
      const refusal =
        denial ?? errorResponse(413, "tooLarge", `the body exceeds the limit of ${maxBytes} bytes`);
      await refuseUnread(response, refusal);
      if (await awaitEarlier(0)) this.#pipelineOf(socket).close();
      return;
    }
    if (!(await awaitEarlier(body.length))) return;
    // A change that has arrived is made even if its client has left.
    if (!socket.writable && (method === "GET" || method === "HEAD")) return;
    const result = await respondTo(this.#service, {
      method,
      path,
      query: new Query(search),
      header,
      body,
    });
    if (result.leader !== undefined && header(forwardedHeader) === null) {
      await this.#forward(result.leader, request, body, response);
      return;
    }
    const { status, headers, body: content } = result;
    if (content instanceof ChangeFeed) await this.#sendChanges(response, result, content);
    else if (typeof content === "object" && "chunks" in content) {
      response.writeHead(status, headers);
      for await (const chunk of method === "HEAD" ? [] : content.chunks) {
        if (response.destroyed) return;
        response.write(chunk);
        await drained(response);
      }
      response.end();
    } else answer(response, result);
  }

  /** Answers bytes that are not a request within the limits. */
  #refuseMalformed({ code, message }: Error & { code?: string }, socket: Socket): void {
    const [status, error, text] = malformed[code ?? ""] ?? [
      400,
      "input",
      `the request is not valid HTTP: ${message}`,
    ];
    const body = errorResponse(status, error, text).body as string;
    const head = `HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\ncache-control: no-store\r\ncontent-type: application/json\r\ncontent-length: ${Buffer.byteLength(body)}\r\nconnection: close`;
    const [requests, response] = [this.#pipelineOf(socket), `${head}\r\n\r\n${body}`];
    const refused =
      status === 408 ? requests.refuseLate(response, this.#requestMs) : requests.refuse(response);
    refused.catch(() => socket.destroy());
  }

  /** Forwards a request to the leader, and its response to the client. */
  async #forward(
    { service: address, address: nodeAddress }: Leader,
    request: IncomingMessage,
    body: Uint8Array,
    response: ServerResponse,
  ): Promise<void> {
    const leader = `${this.#access.scheme}://${address}`;
    const { method = "GET", headers } = request;
    const send = this.#agent instanceof TlsAgent ? requestEncrypted : requestPlain;
    const kept = Object.entries(headers).filter(([name]) => headersToForward.has(name));
    const options = {
      method,
      path: targetOf(request.url).join(""),
      // Node adds no length to a GET or DELETE, and the leader would take its body for the next request.
      headers: {
        ...Object.fromEntries(kept),
        "content-length": body.length,
        [forwardedHeader]: this.#service.clusterId ?? "1",
      },
      agent: this.#agent,
      // A certificate need only name the host by which the nodes know each other.
      checkServerIdentity: (host: string, certificate: PeerCertificate) =>
        checkServerIdentity(host, certificate) &&
        checkServerIdentity(parseAddress(nodeAddress ?? address).host, certificate),
      timeout: FORWARD_MS,
    };
    let isSent = false;
    const result = await new Promise<IncomingMessage | Error>((resolve) => {
      const forwarded = send(leader, options, resolve);
      forwarded.once("socket", (socket) => {
        isSent = forwarded.reusedSocket;
        if (!isSent)
          socket.once(send === requestPlain ? "connect" : "secureConnect", () => {
            isSent = true;
          });
      });
      response.once("close", () => forwarded.destroy(new Error("the client has disconnected")));
      const stopChecking = this.#onceDeposed(address, () =>
        forwarded.destroy(new Error("it is no longer the leader")),
      );
      forwarded.once("response", stopChecking).once("close", stopChecking);
      forwarded.on("error", resolve);
      forwarded.on("timeout", () =>
        forwarded.destroy(new Error(`no answer within ${FORWARD_MS} ms`)),
      );
      forwarded.end(body);
    });
    if (result instanceof Error) {
      if (!isSent) {
        const message = `the leader at ${leader} cannot be reached, so nothing was changed; try again: ${result.message}`;
        answer(response, errorResponse(503, "busy", message, { "retry-after": "1" }));
        return;
      }
      const message = `the leader at ${leader} did not answer, so the change may or may not have been made: ${result.message}`;
      answer(response, errorResponse(504, "unknown", message));
      return;
    }
    const own = Object.entries(result.headers).filter(([name]) => !headersOfConnection.has(name));
    response.writeHead(result.statusCode ?? 502, Object.fromEntries(own));
    await pipeline(result, response);
  }

  /**
   * Calls `deposed` once the node at this HTTP address has not been the leader for an election timeout. One that is
   * still running has answered its requests by then. Returns the function that ends the checks.
   */
  #onceDeposed(address: string, deposed: () => void): () => void {
    const service = this.#service;
    let misses = 0;
    const timer = setInterval(() => {
      service.node.status().then(
        ({ leader }) => {
          misses = service.leaderService(leader) === address ? 0 : misses + 1;
          if (misses > 2) deposed();
        },
        () => clearInterval(timer),
      );
    }, service.electionTimeoutMs / 2);
    return () => clearInterval(timer);
  }

  /** Sends a watch. An event with only an id tells the version, at the start and every PROGRESS_MS while idle. */
  async #sendChanges(
    response: ServerResponse,
    { status, headers }: HttpResponse,
    feed: ChangeFeed,
  ): Promise<void> {
    // If the client has left meanwhile, "close" has been emitted already.
    if (response.destroyed) {
      feed.end();
      return;
    }
    if (response.req.method === "HEAD") {
      feed.end();
      response.writeHead(status, headers).end();
      return;
    }
    this.#feeds.add(feed);
    const progress = setInterval(() => {
      if (feed.isCaughtUp)
        response.write(`id: ${Math.max(feed.version, this.#service.version)}\n\n`);
    }, PROGRESS_MS);
    const { socket } = response.req;
    const end = () => {
      clearInterval(progress);
      this.#feeds.delete(feed);
      feed.end();
      socket.off("end", end);
    };
    response.on("close", end);
    socket.on("end", end);
    if (this.#closed !== null || socket.readableEnded) end();
    response.writeHead(status, headers);
    response.write(`: watching\nid: ${feed.since}\n\n`);
    try {
      await sendChanges(feed, (change) =>
        response.write(changeEvent(change)) ? null : drained(response),
      );
    } catch (error) {
      response.write(errorEvent(refusalOf(error)));
    }
    end();
    response.end();
  }
}

/** Returns the body of a request, or null if it exceeds the limit. */
async function bodyOf(request: IncomingMessage, maxBytes: number): Promise<Uint8Array | null> {
  if (Number(request.headers["content-length"] ?? 0) > maxBytes) return null;
  const parts: Uint8Array[] = [];
  let length = 0;
  for await (const part of request.iterator({
    destroyOnReturn: false,
  }) as AsyncIterable<Uint8Array>) {
    length += part.length;
    if (length > maxBytes) return null;
    parts.push(part);
  }
  return Buffer.concat(parts);
}

function answer(response: ServerResponse, { status, headers, body }: HttpResponse): void {
  response.writeHead(status, headers);
  response.end(body);
}

/** Sends the last response of a connection, to a request whose body has not been read, and discards that body. */
async function refuseUnread(
  response: ServerResponse,
  { status, headers, body }: HttpResponse,
): Promise<void> {
  response.setHeader("connection", "close");
  response.writeHead(status, { ...headers, "content-length": Buffer.byteLength(body as string) });
  response.flushHeaders();
  response.write(body);
  await finished(response.req.resume());
}

/** Returns an agent whose connections count towards the descriptors of the process. */
function agentFor(tls: TlsCertificates | undefined): Agent {
  const options = { keepAlive: true, timeout: 5_000 };
  const agent = tls === undefined ? new Agent(options) : new TlsAgent({ ...options, ca: tls.ca });
  const connect = agent.createConnection.bind(agent);
  agent.createConnection = (target, done) => {
    const lack = descriptors().refusalFor("forward");
    const socket = lack === null ? connect(target, done) : undefined;
    if (socket) descriptors().count(socket);
    if (lack !== null) (done as (error: Error) => void)(new Error(lack));
    return socket;
  };
  return agent;
}

const headersToForward = new Set([
  "authorization",
  "content-type",
  "if-match",
  "if-none-match",
  "last-event-id",
  "serial",
  "session",
]);
const headersOfConnection = new Set(["connection", "keep-alive", "transfer-encoding"]);
const FORWARD_MS = 30_000;

/** The maximum time to wait for the requests in progress when the server closes. */
const CLOSE_MS = 1_000;

/** The interval between progress events of a watch without changes. */
const PROGRESS_MS = 5_000;
