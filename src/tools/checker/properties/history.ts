/** The events of one run, which are checked for safety as they are added. */

import type { Event, TimedEvent } from "./events.ts";
import { Safety } from "./safety.ts";

export class History {
  readonly events: TimedEvent[] = [];
  readonly safety: Safety;

  constructor(size: number, checksLogs: boolean) {
    this.safety = new Safety(size, checksLogs);
  }

  /** @throws {Violation} if the event violates a property. It is then the last one in `events`. */
  add(ms: number, event: Event): void {
    this.events.push({ ms, event });
    this.safety.check(event);
  }
}
