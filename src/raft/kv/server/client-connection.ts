/**
 * The server's side of a client's stream.
 *
 * Invariants:
 * - If requests in progress reach `maxOutstanding` in number or `maxOutstandingBytes` in size, the stream is
 *   not read until some are answered. Changes of a watch stay in their feed while the client does not read.
 * - The watches of a stream end with it.
 * - With each ping, a watch that is up to date reports the node's version. If its keys rarely change, the
 *   client can still continue on another node from a recent version.
 */

import type { FramedStream, ValueHandler } from "../../transport/framed-stream.ts";
import { KvInputError } from "../errors.ts";
import {
  frameOfChange,
  type Request,
  type Response,
  refusalOf,
  requestOf,
  valueOfResponse,
} from "../protocol.ts";
import type { ChangeFeed } from "../store/change-feed.ts";
import { type KvService, maxPageBytes } from "./service.ts";
import { sendChanges } from "./watches.ts";

const maxOutstanding = 1_024;
const maxOutstandingBytes = 4 << 20;
/** The number of unsent bytes at which changes stay in their feeds. */
const maxBufferedBytes = 1 << 20;

export class ClientConnection implements ValueHandler {
  readonly #service: KvService;
  readonly #stream: FramedStream;
  /** The feeds of watches by the id of their request; null until the watch has started. */
  readonly #feeds: Map<number, ChangeFeed | null> = new Map();
  #outstanding = 0;
  #outstandingBytes = 0;

  constructor(service: KvService, stream: FramedStream) {
    this.#service = service;
    this.#stream = stream;
  }

  /**
   * Handles a request, or null, which is a ping. Throws FrameError if it is invalid, which closes the stream.
   */
  value(value: unknown): void {
    if (value === null) {
      this.#stream.send(null);
      this.#reportProgress();
      return;
    }
    const request = requestOf(value);
    if (request.kind === "watch")
      this.#watch(request).catch((error: unknown) => this.#stream.destroy(String(error)));
    else if (request.kind === "unwatch") this.#unwatch(request.id);
    else {
      const bytes = request.kind === "command" ? request.command.length : 0;
      this.#outstanding++;
      this.#outstandingBytes += bytes;
      if (this.#isFull) this.#stream.pause();
      this.#perform(request).then(
        (response) => this.#answered(response, bytes),
        (error: unknown) => this.#answered(this.#refusal(request.id, error), bytes),
      );
    }
  }

  closed(): void {
    for (const id of this.#feeds.keys()) this.#unwatch(id);
  }

  async #perform(request: Exclude<Request, { kind: "watch" | "unwatch" }>): Promise<Response> {
    const { id } = request;
    const service = this.#service;
    switch (request.kind) {
      case "command":
        return { id, kind: "answer", answer: await service.command(request.command) };
      case "get": {
        const entry = await service.get(request.key, request.consistency);
        return { id, kind: "entries", entries: entry === null ? [] : [entry], next: null };
      }
      case "list": {
        const { prefix, from, limit, consistency, inPages } = request;
        const page = await service.list(prefix, from, limit, consistency);
        if (page.next !== null && page.entries.length < limit && !inPages)
          throw new KvInputError(
            `the entries have more than ${maxPageBytes} bytes; request fewer at once`,
          );
        return { id, kind: "entries", ...page };
      }
    }
  }

  get #isFull(): boolean {
    return this.#outstanding >= maxOutstanding || this.#outstandingBytes >= maxOutstandingBytes;
  }

  #answered(response: Response, bytes: number): void {
    const wasFull = this.#isFull;
    this.#outstanding--;
    this.#outstandingBytes -= bytes;
    if (wasFull && !this.#isFull) this.#stream.resume();
    this.#send(response);
  }

  #send(response: Response): void {
    this.#stream.send(valueOfResponse(response));
  }

  #refusal(id: number, error: unknown): Response {
    const { reason, message, leader } = refusalOf(error);
    return { id, kind: "refused", reason, message, leader: this.#service.leaderAddress(leader) };
  }

  async #watch({ id, keys, after, clusterId }: Extract<Request, { kind: "watch" }>): Promise<void> {
    // Older clients may send a request twice.
    if (this.#feeds.has(id)) return;
    this.#feeds.set(id, null);
    try {
      const feed = await this.#service.watch(keys, after, { clusterId });
      if (!this.#feeds.has(id)) {
        feed.end();
        return;
      }
      this.#feeds.set(id, feed);
      this.#sendProgress(id, feed.since);
      await sendChanges(feed, (change) => {
        this.#stream.sendFrame(frameOfChange(id, change));
        return this.#stream.bufferedBytes > maxBufferedBytes ? this.#stream.drained() : null;
      });
    } catch (error) {
      if (this.#feeds.delete(id)) this.#send(this.#refusal(id, error));
    }
  }

  #reportProgress(): void {
    for (const [id, feed] of this.#feeds)
      if (feed?.isCaughtUp) this.#sendProgress(id, Math.max(feed.version, this.#service.version));
  }

  #sendProgress(id: number, version: number): void {
    this.#send({ id, kind: "watching", version, clusterId: this.#service.clusterId ?? undefined });
  }

  #unwatch(id: number): void {
    const feed = this.#feeds.get(id);
    this.#feeds.delete(id);
    feed?.end();
  }
}
