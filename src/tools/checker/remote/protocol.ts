/**
 * The protocol between the checker and a driver, the process in which a Go or Python program runs. Each line is JSON.
 *
 * The two take turns. The checker sends a request; the driver starts its calls, lets time pass, and reports what the
 * program did, ending with "idle". One such exchange is an advance. For example, the checker asks to start node 0 and
 * run until 250 ms. The driver reports that the call returned, and then "idle" with the time that it has reached. The
 * checker's network delays or drops each message that is reported, and delivers it with a call in a later request. A
 * driver knows nothing about faults or Raft's rules, and only its clock differs between virtual and real time. Each
 * report follows the marker in driver.ts.
 */

import type { Blocked } from "../properties/deadlock.ts";
import type { Event, Message } from "../properties/events.ts";
import type { Property } from "../properties/violation.ts";

export type Call =
  | { readonly name: "start" | "stop"; readonly id: number }
  /** `handle` is the number under which the driver has kept the message. */
  | { readonly name: "deliver"; readonly id: number; readonly handle: number }
  | { readonly name: "propose"; readonly id: number; readonly command: string }
  | { readonly name: "update"; readonly command: string }
  | {
      readonly name: "pause";
      readonly seed: number;
      readonly lockMs: number;
      readonly applyMs: number;
    }
  | { readonly name: "inspect" };

export interface Begin {
  readonly seed: number;
  readonly size: number;
  /**
   * How long the program runs on after the first event of an advance. No message can arrive sooner, so this saves
   * exchanges.
   */
  readonly latencyMs: number;
  readonly showsOutput: boolean;
  readonly keepsNetwork: boolean;
}

export interface Request {
  /** Set in the first request of a run. */
  readonly begin: Begin | undefined;
  /** The driver reports the return of each call that has a ticket. */
  readonly calls: readonly (Call & { readonly ticket?: number })[];
  /** The time at which the advance ends at the latest. */
  readonly untilMs: number;
}

export interface Frame {
  readonly path: string;
  readonly line: number;
  /** In Go, it includes the package and the receiver. */
  readonly function?: string;
}

export interface Wait extends Omit<Blocked, "frames" | "heldAt"> {
  readonly frames: readonly Frame[];
  readonly heldAt?: Frame | null;
}

export type Action = { readonly ms: number } & (
  | Extract<Event, { kind: "disk" | "apply" }>
  | { readonly kind: "send"; readonly message: Message; readonly handle: number }
  /** `value` is the id of the node that committed a command, the waits for "inspect", or null. */
  | { readonly kind: "return"; readonly ticket: number; readonly value: unknown }
);

export interface Output {
  readonly kind: "output";
  readonly text: string;
}

/** The last report of an advance. The driver is of no further use after any but "idle". */
export type Ending =
  | {
      readonly kind: "idle";
      readonly ms: number;
      /** The time at which the driver got the request. */
      readonly fromMs: number;
      /** The CPU time of the process. */
      readonly cpuMs: number;
      /** True if the process can begin another run. */
      readonly isReusable: boolean;
    }
  | {
      readonly kind: "error";
      readonly property: Property;
      readonly text: string;
      readonly frames: readonly Frame[];
    }
  /** Virtual time cannot advance: the program computes without end, or waits for something outside of it. */
  | { readonly kind: "spinning" | "frozen"; readonly frames: readonly Frame[] };
