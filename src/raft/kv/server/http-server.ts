/**
 * The HTTP server of a node. No other file of the store imports modules of node.
 *
 * Invariants:
 * - A request is authorised before its body is read. The size of the body and the time to receive it are
 *   limited.
 * - Changes of a watch are sent only as fast as the client reads them. The watch ends when the client
 *   disconnects.
 * - Requests that only the leader can handle are forwarded to it, once. They are never repeated, because the
 *   change could have been made.
 * - When the server closes, it first answers the requests in progress, within a time limit.
 */

import { once } from "node:events";
import {
  createServer,
  type IncomingMessage,
  request as requestPlain,
  type Server,
  type ServerResponse,
} from "node:http";
import { createServer as createTlsServer, request as requestEncrypted } from "node:https";
import { Server as TcpServer } from "node:net";
import { pipeline } from "node:stream/promises";
import type { Address } from "../../transport/address.ts";
import { drained } from "../../transport/sockets.ts";
import type { TlsCertificates } from "../../transport/tcp-options.ts";
import { refusalOf } from "../refusals.ts";
import { ChangeFeed } from "../store/change-feed.ts";
import { denialOf, type HttpAccess } from "./admission.ts";
import { errorResponse, type HttpResponse, jsonOf, respondTo } from "./http.ts";
import { Query } from "./http-query.ts";
import type { KvService } from "./service.ts";

export interface HttpOptions {
  readonly access: HttpAccess;
  /** If undefined, connections are not encrypted. */
  readonly tls: TlsCertificates | undefined;
  /** The maximum number of connections. Further ones are closed immediately. */
  readonly maxConnections: number;
}

export class HttpServer {
  readonly #service: KvService;
  readonly #access: HttpAccess;
  readonly #tls: TlsCertificates | undefined;
  readonly #server: Server;
  /** The responses that are not complete yet. */
  readonly #responses: Set<ServerResponse> = new Set();
  readonly #feeds: Set<ChangeFeed> = new Set();
  /** Resolves once all connections have ended; null until `finish` is called. */
  #closed: Promise<void> | null = null;

  constructor(service: KvService, { access, tls, maxConnections }: HttpOptions) {
    this.#service = service;
    this.#access = access;
    this.#tls = tls;
    const limits = { maxHeaderSize: 16_384, requestTimeout: 30_000, headersTimeout: 10_000 };
    const handle = (request: IncomingMessage, response: ServerResponse) => {
      this.#responses.add(response);
      response.once("close", () => this.#responses.delete(response));
      if (this.#closed !== null) response.setHeader("connection", "close");
      this.#serve(request, response).catch((error: unknown) => {
        // The client has received a part of the response, or has disconnected.
        if (response.headersSent || request.destroyed) response.destroy();
        else answer(response, errorResponse(500, "internal", String(error)));
      });
    };
    this.#server =
      tls === undefined
        ? createServer(limits, handle)
        : createTlsServer({ ...limits, cert: tls.cert, key: tls.key }, handle);
    this.#server.maxConnections = maxConnections;
  }

  /**
   * Starts listening, and returns the address with the actual port. Throws an error of the system, e.g.
   * EADDRINUSE.
   */
  async listen({ host, port }: Address): Promise<Address> {
    await new Promise<void>((resolve, reject) => {
      this.#server.once("error", reject);
      this.#server.listen({ host, port }, resolve);
    });
    return { host, port: (this.#server.address() as { port: number }).port };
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
      for (const response of this.#responses)
        if (!response.headersSent) response.setHeader("connection", "close");
    }
    const timeout = new AbortController();
    const timer = setTimeout(() => timeout.abort(), maxMs);
    for (const response of this.#responses) {
      if (timeout.signal.aborted) break;
      // Throws after the timeout, or if the response fails.
      await once(response, "close", { signal: timeout.signal }).catch(() => {});
    }
    clearTimeout(timer);
  }

  /** Closes the server and all connections, after a short time for the requests in progress. */
  async close(): Promise<void> {
    await this.finish(closeMs);
    this.#server.closeAllConnections();
    // This also clears a timer that would keep the server in memory.
    this.#server.close();
    await this.#closed;
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const [path, search] = targetOf(request);
    const header = (name: string) => {
      const value = request.headers[name];
      return typeof value === "string" ? value : null;
    };
    const denial = denialOf(path, header, this.#access);
    if (denial !== null) {
      const { status, error, message, headers } = denial;
      answer(response, errorResponse(status, error, message, { ...headers, connection: "close" }));
      return;
    }
    const maxBytes = this.#service.limits.maxValueBytes;
    const body = await bodyOf(request, maxBytes);
    if (body === null) {
      const message = `the body exceeds the limit of ${maxBytes} bytes`;
      answer(response, errorResponse(413, "tooLarge", message, { connection: "close" }));
      return;
    }
    const result = await respondTo(this.#service, {
      method: request.method ?? "GET",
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
    else if (typeof content === "object" && "pieces" in content) {
      response.writeHead(status, headers);
      for await (const piece of content.pieces) {
        if (response.destroyed) return;
        response.write(piece);
        await drained(response);
      }
      response.end();
    } else answer(response, result);
  }

  /** Forwards a request to the leader, and its response to the client. */
  async #forward(
    address: string,
    request: IncomingMessage,
    body: Uint8Array,
    response: ServerResponse,
  ): Promise<void> {
    const leader = `${this.#access.scheme}://${address}`;
    const { method = "GET", headers } = request;
    const { ca } = this.#tls ?? {};
    const send = ca === undefined ? requestPlain : requestEncrypted;
    const kept = Object.entries(headers).filter(([name]) => headersToForward.has(name));
    const options = {
      method,
      path: targetOf(request).join(""),
      headers: { ...Object.fromEntries(kept), [forwardedHeader]: "1" },
      timeout: forwardMs,
    };
    const result = await new Promise<IncomingMessage | Error>((resolve) => {
      const forwarded = send(leader, ca === undefined ? options : { ...options, ca }, resolve);
      response.once("close", () => forwarded.destroy(new Error("the client has disconnected")));
      const stopChecking = this.#onceDeposed(address, () =>
        forwarded.destroy(new Error("it is no longer the leader")),
      );
      forwarded.once("response", stopChecking).once("close", stopChecking);
      forwarded.on("error", resolve);
      forwarded.on("timeout", () =>
        forwarded.destroy(new Error(`no answer within ${forwardMs} ms`)),
      );
      forwarded.end(body);
    });
    if (result instanceof Error) {
      // The leader has not received the request, so nothing has changed.
      if ((result as { code?: string }).code === "ECONNREFUSED") {
        answer(
          response,
          errorResponse(503, "busy", "the leader is down; try again", { "retry-after": "1" }),
        );
        return;
      }
      const message = `the leader at ${leader} did not answer, so the change may or may not have been made: ${result.message}`;
      answer(response, errorResponse(504, "unknown", message));
      return;
    }
    const { connection: _, "keep-alive": __, ...ownHeaders } = result.headers;
    response.writeHead(result.statusCode ?? 502, ownHeaders);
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

  /**
   * Sends changes as server-sent events. The id of an event is the version, from which a client can continue.
   * An id is sent alone at the start, and every `progressMs` if there are no changes.
   */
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
    }, progressMs);
    response.on("close", () => {
      clearInterval(progress);
      this.#feeds.delete(feed);
      feed.end();
    });
    if (this.#closed !== null) feed.end();
    response.writeHead(status, headers);
    response.write(`: watching\nid: ${feed.since}\n\n`);
    try {
      for await (const change of feed) {
        const kind = change.value === null ? "delete" : "set";
        const text = `id: ${change.version}\nevent: ${kind}\ndata: ${JSON.stringify(jsonOf(change))}\n\n`;
        response.write(text);
        await drained(response);
      }
    } catch (error) {
      const { reason, message } = refusalOf(error);
      response.write(`event: error\ndata: ${JSON.stringify({ error: reason, message })}\n\n`);
    }
    response.end();
  }
}

/**
 * Returns the path of a request and its query with the question mark, both still encoded. They are not parsed as
 * a URL, because that would change keys with a segment "." or "..".
 */
function targetOf({ url = "/" }: IncomingMessage): [path: string, search: string] {
  // A request can also name the whole address.
  const target = url.replace(/^https?:\/\/[^/?]*/i, "");
  const at = target.indexOf("?");
  return at < 0 ? [target || "/", ""] : [target.slice(0, at) || "/", target.slice(at)];
}

/** Returns the body of a request, or null if it exceeds the limit. */
async function bodyOf(request: IncomingMessage, maxBytes: number): Promise<Uint8Array | null> {
  if (Number(request.headers["content-length"] ?? 0) > maxBytes) return null;
  const parts: Uint8Array[] = [];
  let length = 0;
  for await (const part of request as AsyncIterable<Uint8Array>) {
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

/** Marks a request that was forwarded by another node, so that it is not forwarded again. */
const forwardedHeader = "raft-passed-on";
const headersToForward = new Set([
  "authorization",
  "content-type",
  "if-match",
  "if-none-match",
  "last-event-id",
  "serial",
  "session",
]);
const forwardMs = 30_000;

/** The maximum time to wait for the requests in progress when the server closes. */
const closeMs = 1_000;

/** The interval between progress events of a watch without changes. */
const progressMs = 5_000;
