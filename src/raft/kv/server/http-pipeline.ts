/**
 * The requests of one HTTP connection. A client may send several without waiting for the responses, and Node passes
 * them on as they arrive.
 *
 * Invariants:
 * - A request is performed only after the one before it has been answered (RFC 9112, 9.3.2). So a connection holds one
 *   response at a time, however slowly its client reads.
 * - The connection is not read while its requests exceed `maxRequests` or `maxBodyBytes`.
 */

/** The parts of Node's socket and response that are needed here. */
interface Socket {
  readonly destroyed: boolean;
  on(event: "resume" | "close", listener: () => void): unknown;
  pause(): unknown;
  resume(): unknown;
}

interface ServerResponse {
  readonly closed: boolean;
  once(event: "close", listener: () => void): unknown;
}

const maxRequests = 256;
const maxBodyBytes = 1 << 20;

/** Resolves when it is a request's turn. Takes the size of its body, which is held until then. */
export type AwaitTurn = (bodyBytes: number) => Promise<void>;

export class Pipeline {
  readonly #socket: Socket;
  /** Resolves when all requests so far have ended. */
  #last: Promise<void> = Promise.resolve();
  #requests = 0;
  #bodyBytes = 0;
  #isPaused = false;
  /** Ends the wait for the current response. */
  #onClose: () => void = () => {};

  constructor(socket: Socket) {
    this.#socket = socket;
    // Node resumes the socket after each request that it has parsed.
    socket.on("resume", () => this.#throttle());
    // A response that has not had its turn gets no "close" of its own.
    socket.on("close", () => this.#onClose());
  }

  /** Calls `serve`, which must not reject. Resolves when the response has left, or the connection has closed. */
  add(response: ServerResponse, serve: (awaitTurn: AwaitTurn) => Promise<void>): Promise<void> {
    const earlier = this.#last;
    this.#requests++;
    this.#throttle();
    const served = serve(async (bodyBytes) => {
      this.#bodyBytes += bodyBytes;
      this.#throttle();
      await earlier;
      this.#bodyBytes -= bodyBytes;
      this.#throttle();
    });
    this.#last = Promise.all([earlier, served]).then(async () => {
      if (!response.closed && !this.#socket.destroyed)
        await new Promise<void>((resolve) => {
          this.#onClose = resolve;
          response.once("close", resolve);
        });
      this.#requests--;
      this.#throttle();
    });
    return this.#last;
  }

  #throttle(): void {
    const wasPaused = this.#isPaused;
    this.#isPaused = this.#requests > maxRequests || this.#bodyBytes > maxBodyBytes;
    if (this.#isPaused) this.#socket.pause();
    else if (wasPaused) this.#socket.resume();
  }
}
