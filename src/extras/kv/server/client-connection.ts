/**
 * The server's side of the connection to one `KvClient`. It answers requests and sends the changes of watches. It also
 * applies backpressure, so that a client that sends too fast or reads too slowly cannot exhaust the node.
 *
 * Invariants:
 * - If requests in progress reach MAX_OUTSTANDING in number or MAX_OUTSTANDING_BYTES in size, the stream is
 *   not read until some are answered. Changes of a watch stay in their feed while the client does not read.
 * - Once MAX_BUFFERED_BYTES of answers wait for the client, the stream is not read either, and reads are not
 *   answered, until the client has taken them.
 * - All streams together handle about a thousand requests in one time slice. After that, each handles one more and then
 *   pauses until a later slice.
 * - The watches of a stream end with it.
 * - With each ping, a watch that is up to date reports the node's version. If its keys rarely change, the
 *   client can still continue on another node from a recent version.
 */

import { clientWork, WorkQueue } from "../../../raft/storage/work-slice.ts";
import type { FramedStream, ValueHandler } from "../../../raft/transport/framed-stream.ts";
import {
  frameOfChange,
  type Request,
  type Response,
  refusalOf,
  requestOf,
  valueOfResponse,
} from "../protocol.ts";
import type { ChangeFeed } from "../store/change-feed.ts";
import { type KvService } from "./service.ts";
import { sendChanges } from "./watches.ts";

const MAX_OUTSTANDING = 1_024;
const MAX_OUTSTANDING_BYTES = 4 << 20;
/** The number of unsent bytes at which changes stay in their feeds, and reads wait. */
const MAX_BUFFERED_BYTES = 1 << 20;

/** Divides the requests of all clients into time slices. */
const intake = new WorkQueue();
/** The estimated time for one request, its answer included. */
const REQUEST_MS = 0.005;

type Read = Extract<Request, { kind: "get" | "list" }>;

export class ClientConnection implements ValueHandler {
  readonly #service: KvService;
  readonly #stream: FramedStream;
  /** The feeds of watches by the id of their request; null until the watch has started. */
  readonly #feeds: Map<number, ChangeFeed | null> = new Map();
  #outstanding = 0;
  #outstandingBytes = 0;
  /**
   * The size of the answers sent since the stream's buffer was last checked. Watches limit their
   * changes themselves.
   */
  #answerBytes = 0;
  /** Resolves when the client has taken its answers; null while it keeps up. */
  #stall: Promise<void> | null = null;
  #awaitsIntake = false;
  #isClosed = false;

  constructor(service: KvService, stream: FramedStream) {
    this.#service = service;
    this.#stream = stream;
  }

  /**
   * Handles a request, or null, which is a ping. Throws FrameError if it is invalid, which closes the stream.
   */
  value(value: unknown): void {
    intake.spend(REQUEST_MS);
    if (intake.isOver) this.#pauseUntilNextSlice();
    if (value === null) {
      this.#send(null);
      this.#reportProgress();
      return;
    }
    const request = requestOf(value);
    if (request.kind === "watch")
      this.#watch(request).catch((error: unknown) => this.#stream.destroy(String(error)));
    else if (request.kind === "unwatch") this.#unwatch(request.id);
    else this.#serve(request).catch((error: unknown) => this.#stream.destroy(String(error)));
  }

  closed(): void {
    this.#isClosed = true;
    for (const id of this.#feeds.keys()) this.#unwatch(id);
  }

  async #serve(request: Exclude<Request, { kind: "watch" | "unwatch" }>): Promise<void> {
    const { id } = request;
    const bytes = request.kind === "command" ? request.command.length : 0;
    this.#outstanding++;
    this.#outstandingBytes += bytes;
    this.#throttle();
    try {
      if (request.kind === "command")
        this.#send({ id, kind: "answer", answer: await this.#service.command(request.command) });
      else await this.#read(request);
    } catch (error) {
      this.#send(this.#refusal(id, error));
    }
    this.#outstanding--;
    this.#outstandingBytes -= bytes;
    this.#throttle();
  }

  /** Answers a read. Its answer can be large, so it is made only when the client has room for it. */
  async #read(request: Read): Promise<void> {
    const query = this.#queryOf(request);
    const answer = (): boolean => {
      if (this.#isClosed) return true;
      if (this.#stall !== null) return false;
      clientWork.wrote(this.#send(query()));
      return true;
    };
    const key = request.kind === "get" ? request.key : undefined;
    let isAnswered = await this.#service.read(answer, request.consistency, key);
    while (!isAnswered) {
      await this.#stall;
      isAnswered = await clientWork.run(answer);
    }
  }

  #queryOf(request: Read): () => Response {
    const { id } = request;
    if (request.kind === "get") {
      const readEntry = this.#service.entryQuery(request.key);
      return () => {
        const entry = readEntry();
        return { id, kind: "entries", entries: entry === null ? [] : [entry], next: null };
      };
    }
    const { prefix, from, limit } = request;
    const readPage = this.#service.pageQuery(prefix, from, limit);
    return () => ({ id, kind: "entries", ...readPage() });
  }

  #pauseUntilNextSlice(): void {
    this.#awaitsIntake = true;
    this.#throttle();
    const resume = () => {
      this.#awaitsIntake = false;
      this.#throttle();
    };
    Promise.resolve(intake.run(resume)).catch((error: unknown) =>
      this.#stream.destroy(String(error)),
    );
  }

  /** Reads from the stream only while the client is within its limits. */
  #throttle(): void {
    const isFull =
      this.#outstanding >= MAX_OUTSTANDING || this.#outstandingBytes >= MAX_OUTSTANDING_BYTES;
    if (isFull || this.#awaitsIntake || this.#stall !== null) this.#stream.pause();
    else this.#stream.resume();
  }

  /** Sends a response, or null for a ping. Returns its size. */
  #send(response: Response | null): number {
    const before = this.#stream.sentBytes;
    this.#stream.send(response === null ? null : valueOfResponse(response));
    const bytes = this.#stream.sentBytes - before;
    this.#answerBytes += bytes;
    if (this.#answerBytes > MAX_BUFFERED_BYTES) this.#stallIfBehind();
    return bytes;
  }

  #stallIfBehind(): void {
    this.#answerBytes = 0;
    if (this.#stream.bufferedBytes <= MAX_BUFFERED_BYTES) return;
    this.#stall ??= this.#stream.drained().then(() => {
      this.#stall = null;
      this.#throttle();
    });
    this.#throttle();
  }

  #refusal(id: number, error: unknown): Response {
    const { reason, message, leader } = refusalOf(error);
    return { id, kind: "refused", reason, message, leader: this.#service.leaderAddress(leader) };
  }

  async #watch({ id, keys, after, clusterId }: Extract<Request, { kind: "watch" }>): Promise<void> {
    // A second feed under the same id could never be ended.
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
        return this.#stream.bufferedBytes > MAX_BUFFERED_BYTES ? this.#stream.drained() : null;
      });
    } catch (error) {
      if (this.#feeds.delete(id)) this.#send(this.#refusal(id, error));
    }
  }

  #reportProgress(): void {
    if (this.#stall !== null) return;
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
