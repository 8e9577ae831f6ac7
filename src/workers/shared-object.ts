/**
 * The base class of shared locks and similar objects. Its constructor either makes a new object in shared memory or,
 * on a thread that receives one, makes a handle of the existing object; see wire/handles.ts.
 *
 * This file also has ImmediateOp, for the operations that never wait, such as unlock, release, add and notify. Those
 * that may wait use sync/blocking-op.ts.
 */

import type { WaitedOn } from "../runtime/scheduler/waiter.ts";
import { SPANS_THREADS } from "../runtime/waits/spans-threads.ts";
import type { Agent } from "./agent.ts";
import { diedError } from "./errors.ts";
import type { MonitorAddress, Outcome } from "./memory/addresses.ts";
import { withinGate } from "./memory/gate.ts";
import type { Kind } from "./memory/object-head.ts";
import { type Step, setRequest, tryStep } from "./sync/monitor.ts";
import { currentAgent } from "./threads/current-agent.ts";
import { DIED, entryOf } from "./waiting/shared-waiter.ts";
import { ADDRESS, type Handle, registerKind } from "./wire/handles.ts";

/** The address of a shared object, with the agent of a thread that has a handle of it. */
export class SharedLocation {
  readonly agent: Agent;
  readonly address: number;

  constructor(agent: Agent, address: number) {
    this.agent = agent;
    this.address = address;
  }
}

/**
 * The layout of a shared object: its kind, its size in words, and a function that initialises its zeroed
 * words.
 */
export interface Plan {
  readonly kind: Kind;
  readonly words: number;
  readonly init?: (words: Int32Array, address: number) => void;
}

/** Returns the location of `object`. For subclasses in other files. */
export let locationOf: (object: SharedObject) => SharedLocation;

/**
 * A handle of a shared object. The object exists as long as a thread has a handle of it or a value in transit
 * refers to it.
 */
export abstract class SharedObject implements Handle, WaitedOn {
  readonly #location: SharedLocation;

  static {
    locationOf = (object) => object.#location;
  }

  /**
   * @param at the location of an existing object. Without it, a new one is made by `plan`.
   * @throws {SharedMemoryError} if the shared memory of the process is full.
   */
  constructor(at: SharedLocation | undefined, plan: Plan) {
    if (at instanceof SharedLocation) {
      this.#location = at;
      return;
    }
    this.#location = withinGate(() => make(plan, this));
  }

  [ADDRESS](): number {
    return this.#location.address;
  }

  /** @internal */
  get [SPANS_THREADS](): boolean {
    return true;
  }

  /** Its name in reports. */
  abstract describe(): string;
}

/** Reads the word at `offset` of a shared object, without locking it. */
export function wordOf(object: SharedObject, offset: number): number {
  const { agent, address } = locationOf(object);
  return Atomics.load(agent.heap.words, address + offset);
}

function make({ kind, words, init }: Plan, handle: object): SharedLocation {
  const agent = currentAgent();
  const address = agent.handles.allocate(kind, words);
  init?.(agent.heap.words, address);
  agent.handles.hold(handle, address);
  return new SharedLocation(agent, address);
}

/**
 * Registers a kind of shared object. `revive` makes a handle. `dispose` frees whatever an object owns besides
 * its own words, once it has no references left.
 */
export function registerShared(
  { kind, words }: Plan,
  revive: (at: SharedLocation) => SharedObject,
  dispose: (agent: Agent, address: number) => void = () => {},
): void {
  registerKind<Agent>(kind, {
    revive: (agent, address) => revive(new SharedLocation(agent, address)),
    dispose: (agent, address) => {
      dispose(agent, address);
      agent.handles.free(address, words);
    },
  });
}

export class ImmediateOp {
  readonly #agent: Agent;
  readonly #monitor: MonitorAddress;
  readonly #step: Step;

  /** @param monitor the address of the monitor. */
  constructor(agent: Agent, monitor: MonitorAddress, step: Step) {
    this.#agent = agent;
    this.#monitor = monitor;
    this.#step = step;
  }

  /**
   * Runs the step. Returns DONE, or a negative outcome that the step defines, such as NOT_LOCKED.
   *
   * @throws {WorkerDiedError} if the death of a thread has broken the monitor.
   */
  take(requester = 0, amount = 0, goroutine = 0): Outcome {
    const { thread } = this.#agent;
    const waiter = thread.waiter();
    setRequest(thread.words, entryOf(waiter), requester, amount, goroutine);
    const outcome = tryStep(thread, this.#monitor, this.#step, entryOf(waiter));
    thread.putBack(waiter);
    if (outcome === DIED) throw diedError();
    return outcome;
  }
}
