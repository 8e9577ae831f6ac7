/**
 * A bidirectional stream of values, as frames over TCP. Nodes and clients communicate through it.
 *
 * Invariants:
 * - An invalid or oversized frame closes the stream, with the reason.
 * - `closed` of the handler is called once, and nothing after it.
 */

import { FrameReader, frameOf } from "./frames.ts";

/**
 * The interface of sockets.ts's ByteStream. Importing that class would make every user of this file need Node's types.
 */
export interface Bytes {
  readonly remote: string;
  readonly bufferedBytes: number;
  handleWith(handler: { received(bytes: Uint8Array): void; closed(reason: string): void }): void;
  write(bytes: Uint8Array): void;
  drained(): Promise<void>;
  pause(): void;
  resume(): void;
  end(reason: string): void;
  destroy(reason: string): void;
}

/** Receives values. If `value` throws, the stream is closed with the message of the error as the reason. */
export interface ValueHandler {
  value(value: unknown): void;
  closed(reason: string): void;
}

export class FramedStream {
  readonly #stream: Bytes;
  readonly #reader: FrameReader;
  #handler: ValueHandler;
  #closed = false;
  #isEnding = false;
  #isPaused = false;
  /** True if a pause has left values in the reader. */
  #hasBacklog = false;
  /** Counters over the life of the stream. */
  sentBytes = 0;
  receivedBytes = 0;

  constructor(stream: Bytes, maxFrameBytes: number, handler: ValueHandler) {
    this.#stream = stream;
    this.#reader = new FrameReader(maxFrameBytes);
    this.#handler = handler;
    stream.handleWith({
      received: (bytes) => this.#received(bytes),
      closed: (reason) => {
        this.#closed = true;
        this.#handler.closed(reason);
      },
    });
  }

  get remote(): string {
    return this.#stream.remote;
  }

  get bufferedBytes(): number {
    return this.#stream.bufferedBytes;
  }

  /** Replaces the handler and the maximum size of a frame for all further values. */
  handOver(handler: ValueHandler, maxFrameBytes: number): void {
    this.#handler = handler;
    this.#reader.maxFrameBytes = maxFrameBytes;
  }

  send(value: unknown): void {
    if (this.#closed) return;
    const frame = frameOf(value);
    this.sentBytes += frame.length;
    this.#stream.write(frame);
  }

  /** Sends a frame that is already encoded. */
  sendFrame(parts: readonly Uint8Array[]): void {
    if (this.#closed) return;
    for (const part of parts) {
      this.sentBytes += part.length;
      this.#stream.write(part);
    }
  }

  /** Resolves once everything sent has left this process, or the stream has closed. */
  drained(): Promise<void> {
    return this.#stream.drained();
  }

  /** Passes on no values and stops reading until `resume`, which makes the other end wait. */
  pause(): void {
    this.#isPaused = true;
    this.#stream.pause();
  }

  resume(): void {
    if (!this.#isPaused) return;
    this.#isPaused = false;
    if (this.#hasBacklog) this.#received(new Uint8Array(0));
    if (!this.#isPaused) this.#stream.resume();
  }

  /** True between `pause` and `resume`. */
  get isPaused(): boolean {
    return this.#isPaused;
  }

  /** Closes the stream after everything sent has left. Values that still arrive are ignored. */
  end(reason: string): void {
    this.#isEnding = true;
    this.#stream.end(reason);
  }

  /** Closes the stream immediately. */
  destroy(reason: string): void {
    this.#stream.destroy(reason);
  }

  #received(bytes: Uint8Array): void {
    this.receivedBytes += bytes.length;
    this.#hasBacklog = false;
    if (this.#isEnding) return;
    try {
      for (const value of this.#reader.read(bytes)) {
        if (this.#closed || this.#isEnding) return;
        this.#handler.value(value);
        this.#hasBacklog = this.#isPaused;
        if (this.#isPaused) return;
      }
    } catch (error) {
      this.destroy(error instanceof Error ? error.message : String(error));
    }
  }
}
