// Stand-ins for the pool's threads, on a virtual clock. They speak the protocol of workers/calls/call-server.ts.

import type { Agent } from "../../../src/workers/agent.ts";
import type { CallThreadListener } from "../../../src/workers/calls/call-thread.ts";
import * as protocol from "../../../src/workers/calls/message.ts";
import { type Message, message } from "../../../src/workers/calls/message.ts";
import type { Tickets } from "../../../src/workers/calls/tickets.ts";
import { packThrown } from "../../../src/workers/wire/error-parts.ts";
import { newSlot } from "../../../src/workers/wire/slot-layout.ts";

/** What an import does. A number is the time in which it succeeds, and one that hangs never ends. */
export type SetUp = number | "fails" | "hangs" | "kills";

/** How much longer than usual a thread runs once it is told to end. One that is stuck does nothing, as in a native call. */
export type Ending = number | "stuck";

/** The argument of a call. */
export interface Job {
  readonly ms: number;
  /** A function that it calls first, and waits for. */
  readonly nested?: number | undefined;
}

class World {
  nowMs = 0;
  threads: ModelThread[] = [];
  /** For each function, its module, which goes by the address of its first function. */
  readonly modules: Map<number, number> = new Map();
  /** By module. */
  readonly setUps: Map<number, SetUp> = new Map();
  ending: Ending = 0;
  afterEvent = (): void => {};
  readonly #events: { readonly atMs: number; readonly run: () => void }[] = [];

  later(ms: number, run: () => void): void {
    const atMs = this.nowMs + ms;
    this.#events.splice(this.#events.findLastIndex((each) => each.atMs <= atMs) + 1, 0, {
      atMs,
      run,
    });
  }

  async pass(ms: number): Promise<void> {
    const endMs = this.nowMs + ms;
    for (;;) {
      await new Promise(process.nextTick); // lets the microtasks finish
      this.afterEvent();
      const [next] = this.#events;
      if (next === undefined || next.atMs > endMs) break;
      this.#events.shift();
      this.nowMs = next.atMs;
      next.run();
    }
    this.nowMs = endMs;
  }
}

export const world: World = new World();

export const moduleOf = (fn: number): number => world.modules.get(fn) as number;

export function pack({ slots }: Agent, value: unknown): Int32Array {
  const slot = newSlot();
  slots.putOrKeep(value, slot, 0);
  slots.sent(slot, 0);
  return slot;
}

export class ModelThread {
  readonly isFull = false;
  readonly isBlocked = false;
  isAlive = true;
  isComputing = false;
  isStuck = false;
  /** The imports that it has begun, by module. */
  readonly imports: Map<number, { readonly setUp: SetUp; readonly beganMs: number }> = new Map();
  /** The functions that it has found. */
  readonly loaded: Set<number> = new Set();
  readonly #agent: Agent;
  readonly #listener: CallThreadListener;
  readonly #tickets: Tickets;
  readonly #readyMs = world.nowMs + 30;
  readonly #searches: Map<number, Message[]> = new Map();
  readonly #warmUps: Set<number> = new Set();
  readonly #ready: Message[] = [];
  readonly #nested: (() => void)[] = [];
  #beats = 0;

  constructor(agent: Agent, listener: CallThreadListener, _start: unknown, tickets: Tickets) {
    [this.#agent, this.#listener, this.#tickets] = [agent, listener, tickets];
    world.threads.push(this);
    this.#later(0, () => this.#send(message(protocol.READY, 0, null)));
  }

  get stopsLate(): boolean {
    return world.ending !== "stuck" && world.ending > 0;
  }

  takenBack(): void {}

  post(posted: Message): void {
    this.#later(1, () => this.#take(posted));
  }

  /** Its exit handlers take longer than the start of another thread. */
  close(): void {
    this.#later(100, () => this.#end());
  }

  async terminate(): Promise<void> {
    this.#end();
  }

  #end(): void {
    if (world.ending === "stuck") this.isStuck = true;
    else world.later(world.ending, () => this.die());
  }

  die(): void {
    if (this.isAlive) world.later(2, () => this.#listener.ended({ error: undefined, status: 1 }));
    this.isAlive = false;
  }

  #later(ms: number, run: () => void): void {
    world.later(
      Math.max(this.#readyMs - world.nowMs, 0) + ms,
      () => this.isAlive && !this.isStuck && run(),
    );
  }

  #send(sent: Message): void {
    world.later(1, () => this.#listener.onMessage(sent));
  }

  #sendError(kind: number, call: number, fn = 0): void {
    packThrown("down", (packed) => this.#send(message(kind, call, pack(this.#agent, packed), fn)));
  }

  #take(taken: Message): void {
    const { kind, fn, call } = taken;
    if (kind === protocol.ABANDON) this.#abandon(moduleOf(fn));
    else if (fn === 0) this.#nested[call]?.();
    else if (this.loaded.has(fn)) this.#ready.push(taken);
    else if (this.#searches.has(fn)) this.#searches.get(fn)?.push(taken);
    else this.#search(taken);
    this.#beginReady();
  }

  #search(taken: Message): void {
    const { kind, fn } = taken;
    if (this.#searches.size === 0) this.#beat(++this.#beats);
    this.#searches.set(fn, [taken]);
    this.#tickets.loading = fn;
    if (kind === protocol.IMPORT && !this.#tickets.hasClaimed) this.#warmUps.add(fn);
    const module = moduleOf(fn);
    const { setUp, beganMs } = this.imports.get(module) ?? {
      setUp: world.setUps.get(module) ?? 20,
      beganMs: world.nowMs,
    };
    this.imports.set(module, { setUp, beganMs });
    const leftMs = Math.max(beganMs + (typeof setUp === "number" ? setUp : 20) - world.nowMs, 0);
    if (setUp === "kills") this.#later(leftMs, () => this.die());
    else if (setUp === "fails") this.#later(leftMs, () => this.#fail(fn));
    else if (setUp !== "hangs") this.#later(leftMs, () => this.#succeed(fn, leftMs));
  }

  #abandon(module: number): void {
    for (const fn of this.#searches.keys())
      if (moduleOf(fn) === module) for (const each of this.#endSearch(fn)) this.#begin(each);
  }

  #beat(series: number): void {
    this.#later(1000, () => {
      if (this.#searches.size === 0 || series !== this.#beats) return;
      if (!this.isComputing) this.#tickets.waitedMs += 1000;
      this.#beat(series);
    });
  }

  #succeed(fn: number, tookMs: number): void {
    this.loaded.add(fn);
    this.#send(message(protocol.LOADED, 0, pack(this.#agent, tookMs), fn));
    this.#ready.push(...this.#endSearch(fn));
    this.#beginReady();
  }

  #fail(fn: number): void {
    this.#sendError(protocol.NOT_LOADED, 0, fn);
    for (const { kind, call, ticket } of this.#endSearch(fn)) {
      if (this.#tickets.claim(ticket)) this.#sendError(protocol.THREW, call);
      else if (kind === protocol.IMPORT) this.#sendError(protocol.IMPORTED, call);
    }
    this.#beginReady();
  }

  #endSearch(fn: number): Message[] {
    const waiting = this.#searches.get(fn) ?? [];
    this.#searches.delete(fn);
    this.#warmUps.delete(fn);
    this.#tickets.loading = [...this.#searches.keys()].at(-1) ?? 0;
    return waiting;
  }

  #beginReady(): void {
    if (this.#warmUps.size === 0) for (const each of this.#ready.splice(0)) this.#begin(each);
  }

  #begin({ kind, fn, call, ticket, body }: Message): void {
    if (kind === protocol.IMPORT) this.#send(message(protocol.IMPORTED, call, null));
    if (!this.#tickets.claim(ticket)) return;
    if (!this.loaded.has(fn)) throw new Error("a call was left on an abandoned import");
    const { ms, nested } = this.#agent.slots.take(body as Int32Array, 0) as Job;
    const run = () => this.#later(ms, () => this.#send(message(protocol.ENDED, call, null)));
    if (nested === undefined) run();
    else
      this.#send(
        message(protocol.RUN, this.#nested.push(run) - 1, pack(this.#agent, { ms }), nested),
      );
  }
}
