/**
 * The simulated network, which partitions the nodes and loses, delays, reorders and duplicates messages.
 *
 * Invariant: every message takes time, so even an endless exchange of messages lets the clock reach a deadline.
 */

import type { Message, Partition } from "../properties/events.ts";
import { Violation } from "../properties/violation.ts";
import type { Clock } from "./harness.ts";
import type { Random } from "./random.ts";

const MAX_IN_FLIGHT = 50_000;
/** Keeps a healthy round trip within a client's timeout, however long the election timeout is. */
const MAX_LATENCY_MS = 10;

/** Returns the delay of a message on a healthy network. */
export function latencyOf(timeoutMs: number): number {
  return Math.min(timeoutMs / 100, MAX_LATENCY_MS);
}

type Deliver = (message: Message, sentMs: number) => void;

interface Sent {
  readonly message: Message;
  readonly sentMs: number;
}

export class Network {
  partition: Partition = { cutOff: [] };
  /** The probability of each fault: loss, a long delay and duplication. At 0, messages also stay in order. */
  faultRate = 0;
  /** Selects further messages to lose. */
  loses: ((message: Message) => boolean) | undefined;
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #latencyMs: number;
  readonly #timeoutMs: number;
  readonly #deliver: Deliver;
  /** The last message of each kind on each link. */
  readonly #latest = new Map<string, Sent>();
  #held: Sent[] | undefined;
  #inFlight = 0;
  #lastArrivalMs = 0;

  constructor(clock: Clock, random: Random, timeoutMs: number, deliver: Deliver) {
    this.#clock = clock;
    this.#random = random;
    this.#latencyMs = latencyOf(timeoutMs);
    this.#timeoutMs = timeoutMs;
    this.#deliver = deliver;
  }

  carry(message: Message): void {
    const { from, to, body } = message;
    if (this.#isBlocked(message)) {
      this.#held?.push({ message, sentMs: this.#clock.now() });
      return;
    }
    if (this.loses?.(message)) return;
    this.#latest.set(`${from} ${to} ${body.kind}`, { message, sentMs: this.#clock.now() });
    if (this.faultRate === 0) {
      // Each message arrives slightly after the previous one, since timers that are due at the same instant would fire
      // in random order.
      this.#lastArrivalMs = Math.max(
        this.#clock.now() + this.#latencyMs,
        this.#lastArrivalMs + 1e-6,
      );
      return this.#schedule(message, this.#clock.now(), this.#lastArrivalMs - this.#clock.now());
    }
    if (this.#random.chance(this.faultRate)) return;
    this.#delay(message, this.#random.chance(this.faultRate) ? 1.6 : 0.12);
    if (this.#random.chance(this.faultRate))
      this.#delay(message, this.#random.chance(0.5) ? 2.4 : 0.12);
  }

  /** Ends all faults, except for a partition around `cutOff`. */
  heal(cutOff: readonly number[]): void {
    this.partition = { cutOff };
    this.faultRate = 0;
    this.loses = undefined;
  }

  /** Makes the partition queue messages instead of dropping them, like a stalled TCP connection. */
  hold(): void {
    this.#held = [];
  }

  /** Delivers all queued messages in one burst. */
  release(): void {
    const held = this.#held ?? [];
    this.#held = undefined;
    for (const { message, sentMs } of held) this.#deliver(message, sentMs);
  }

  /** Delivers late duplicates of messages that were sent to a node before `term`. */
  replayStale(to: number, term: number): void {
    for (const { message, sentMs } of this.#latest.values()) {
      if (message.to === to && message.term < term && this.#random.chance(0.7))
        this.replay(message, sentMs);
    }
  }

  /** Delivers a late duplicate of a message. */
  replay(message: Message, sentMs: number): void {
    this.#schedule(message, sentMs, this.#latencyMs * this.#random.next());
  }

  #isBlocked({ from, to }: Message): boolean {
    const { cutOff, only } = this.partition;
    if (cutOff.includes(from) === cutOff.includes(to)) return false;
    return only === undefined || cutOff.includes(only === "incoming" ? to : from);
  }

  #delay(message: Message, maxTimeouts: number): void {
    this.#schedule(
      message,
      this.#clock.now(),
      this.#latencyMs + this.#random.next() * maxTimeouts * this.#timeoutMs,
    );
  }

  #schedule(message: Message, sentMs: number, delayMs: number): void {
    if (++this.#inFlight > MAX_IN_FLIGHT) {
      const text = `More than ${MAX_IN_FLIGHT} messages are in flight; the latest is node ${message.from}'s ${message.body.kind}. Look for an endless loop that sends, or for a reply that triggers several new messages.`;
      throw new Violation("Message storm", text, { nodes: [message.from] });
    }
    this.#clock.after(delayMs, () => {
      this.#inFlight--;
      this.#deliver(message, sentMs);
    });
  }
}
