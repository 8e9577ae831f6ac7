/**
 * An outgoing stream. It sends the hello, waits for the welcome, and then checks the connection with pings.
 *
 * Invariants:
 * - `value` is called only after `welcomed`, and `ended` only once.
 * - A stream that does not answer for too long is closed, so that half-open connections do not linger. This
 *   is measured in unanswered pings, so a node that was suspended for a while does not blame the others.
 */

import { type ClockTimer, startTimer } from "../../runtime/time/clock.ts";
import type { Address } from "./address.ts";
import { FramedStream } from "./framed-stream.ts";
import { type Hello, helloReplyOf, valueOfHello } from "./handshake.ts";
import { connect, type StreamSecurity } from "./sockets.ts";

export interface CallOptions {
  readonly tls?: StreamSecurity | undefined;
  /** The interval of pings, in milliseconds. */
  readonly pingMs: number;
  /** The silence after which the stream is closed, in milliseconds. */
  readonly silenceMs: number;
}

export interface CallHandler {
  /** Returns the hello, once the stream is connected. */
  hello(): Hello;
  welcomed(): void;
  /** Called with each value, except for the answers to pings. */
  value(value: unknown): void;
  ended(reason: string): void;
}

export class Caller {
  readonly stream: FramedStream;
  /** The other end's reason, if it has refused the hello. */
  refusal: string | null = null;
  readonly #options: CallOptions;
  readonly #handler: CallHandler;
  #timer: ClockTimer;
  #unansweredPings = 0;
  #isWelcome = false;

  /** Connects to the address. Frames longer than `maxFrameBytes` close the stream. */
  constructor(address: Address, options: CallOptions, maxFrameBytes: number, handler: CallHandler) {
    this.#options = options;
    this.#handler = handler;
    const bytes = connect(address, options.tls, () =>
      this.stream.send(valueOfHello(handler.hello())),
    );
    this.stream = new FramedStream(bytes, maxFrameBytes, {
      value: (value) => this.#onValue(value),
      closed: (reason) => {
        this.#timer.stop();
        handler.ended(reason);
      },
    });
    this.#timer = this.#tryLater();
  }

  /** True once the stream was welcomed, even during `ended`. */
  get isWelcome(): boolean {
    return this.#isWelcome;
  }

  #onValue(value: unknown): void {
    if (this.#isWelcome) {
      if (value !== null) this.#handler.value(value);
      return;
    }
    const reply = helloReplyOf(value);
    if (reply.kind === "refused") {
      this.refusal = reply.reason;
      this.stream.destroy(`refused: ${reply.reason}`);
      return;
    }
    this.#isWelcome = true;
    this.#handler.welcomed();
  }

  #tryLater(): ClockTimer {
    const { pingMs, silenceMs } = this.#options;
    const { receivedBytes } = this.stream;
    return startTimer(pingMs, () => {
      // The answer to a ping may be waiting behind a large value.
      if (this.stream.receivedBytes > receivedBytes) this.#unansweredPings = 0;
      else this.#unansweredPings++;
      if (this.#unansweredPings * pingMs >= silenceMs) {
        this.stream.destroy(`silent for ${silenceMs} ms`);
        return;
      }
      if (this.#isWelcome) this.stream.send(null);
      this.#timer = this.#tryLater();
    });
  }
}
