/**
 * Runs the requests of one HTTP connection in order. A client may send several without waiting for the responses
 * (pipelining), and Node passes them on as they arrive. Without this queue, a GET could overtake the PUT before it.
 *
 * Invariants:
 * - A request is performed only after the one before it has been answered (RFC 9112, 9.3.2). So a connection holds one
 *   response at a time, however slowly its client reads. The error response to malformed bytes waits in the same way.
 * - No request is performed after a response that closes the connection (RFC 9112, 9.6).
 * - The connection is not read while its requests exceed MAX_REQUESTS or MAX_BODY_BYTES. That can delay a request
 *   through no fault of the client, so none is refused as late while earlier ones are being answered.
 */

/** The parts of Node's socket and response that are needed here. */
interface Socket {
  readonly destroyed: boolean;
  readonly writableEnded: boolean;
  on(event: "resume" | "close", listener: () => void): unknown;
  pause(): unknown;
  resume(): unknown;
  end(text: string): unknown;
  destroy(): unknown;
}

interface ServerResponse {
  readonly req: { readonly complete: boolean };
  readonly closed: boolean;
  readonly headersSent: boolean;
  getHeader(name: string): unknown;
  once(event: "close", listener: () => void): unknown;
}

const MAX_REQUESTS = 256;
const MAX_BODY_BYTES = 1 << 20;

/** The time for a client to read the last response. Closing a connection with unread data would reset it. */
const LINGER_MS = 1_000;

/**
 * Waits until the earlier requests of the connection have been answered. Resolves to false if this one must not be
 * performed. `bodyBytes` is the size of its body, which stays in memory meanwhile.
 */
export type AwaitEarlier = (bodyBytes: number) => Promise<boolean>;

export class Pipeline {
  readonly #socket: Socket;
  /** Resolves when all requests so far have ended. */
  #last: Promise<void> = Promise.resolve();
  /**
   * The newest request, and a promise for the end of those before it; null once all have ended. Only this request can
   * still be arriving.
   */
  #latest: { readonly response: ServerResponse; readonly earlier: Promise<void> } | null = null;
  /** The number of all requests, and of those that have not ended. */
  #added = 0;
  #requests = 0;
  #bodyBytes = 0;
  #answeredMs = Number.NEGATIVE_INFINITY;
  #isPaused = false;
  #isRefused = false;
  #isClosing = false;
  /** Runs until a late request is refused, or until a closing connection is destroyed. */
  #timer: ReturnType<typeof setTimeout> | undefined;
  /** Ends the wait for the current response. */
  #onClose: () => void = () => {};

  constructor(socket: Socket) {
    this.#socket = socket;
    // Node resumes the socket after each request that it has parsed.
    socket.on("resume", () => this.#throttle());
    socket.on("close", () => {
      clearTimeout(this.#timer);
      // Node emits no "close" for a response that still waits behind an earlier one.
      this.#onClose();
    });
  }

  /** Calls `serve`, which must not reject. Resolves when the response has left, or the connection has closed. */
  add(
    response: ServerResponse,
    serve: (awaitEarlier: AwaitEarlier) => Promise<void>,
  ): Promise<void> {
    const earlier = this.#last;
    this.#latest = { response, earlier };
    this.#added++;
    this.#requests++;
    this.#throttle();
    const served = serve(async (bodyBytes) => {
      this.#bodyBytes += bodyBytes;
      this.#throttle();
      await earlier;
      this.#bodyBytes -= bodyBytes;
      this.#throttle();
      return !this.#isClosing && !this.#socket.writableEnded;
    });
    this.#last = Promise.all([earlier, served]).then(async () => {
      if (!response.closed && !this.#socket.destroyed)
        await new Promise<void>((resolve) => {
          this.#onClose = resolve;
          response.once("close", resolve);
        });
      this.#isClosing ||= response.getHeader("connection") === "close";
      this.#answeredMs = performance.now();
      if (--this.#requests === 0) this.#latest = null;
      this.#throttle();
    });
    return this.#last;
  }

  /** Answers malformed bytes once all earlier requests have been answered, and then closes the connection. */
  async refuse(response: string): Promise<void> {
    // Node reports the same error for each further chunk of the malformed bytes.
    if (this.#isRefused) return;
    this.#isRefused = true;
    await this.#completeAnswered();
    this.#closeWith(response);
  }

  /** Like `refuse`, for a request that is late, unless it arrives within `graceMs` of the previous response. */
  async refuseLate(response: string, graceMs: number): Promise<void> {
    const complete = this.#completeCount();
    await this.#completeAnswered();
    const isMissing = () => this.#completeCount() === complete;
    if (!isMissing() || this.#socket.destroyed || this.#socket.writableEnded) return;
    clearTimeout(this.#timer);
    const leftMs = Math.max(0, this.#answeredMs + graceMs - performance.now());
    this.#timer = setTimeout(() => isMissing() && this.#closeWith(response), leftMs);
  }

  /** Closes the connection after all that was written, and this text. */
  close(text = ""): void {
    if (this.#socket.destroyed || this.#socket.writableEnded) return;
    this.#socket.end(text);
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#socket.destroy(), LINGER_MS);
  }

  /** A request may have been refused before its body was complete, and gets no second response. */
  #closeWith(response: string): void {
    this.close(this.#incomplete()?.response.headersSent ? "" : response);
  }

  #incomplete() {
    return this.#latest?.response.req.complete === false ? this.#latest : null;
  }

  #completeCount(): number {
    return this.#added - (this.#incomplete() === null ? 0 : 1);
  }

  /** Resolves when the requests that have arrived completely have ended. */
  #completeAnswered(): Promise<void> {
    return this.#incomplete()?.earlier ?? this.#last;
  }

  #throttle(): void {
    const wasPaused = this.#isPaused;
    this.#isPaused = this.#requests > MAX_REQUESTS || this.#bodyBytes > MAX_BODY_BYTES;
    if (this.#isPaused) this.#socket.pause();
    else if (wasPaused) this.#socket.resume();
  }
}
