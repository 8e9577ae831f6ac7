// A clock that a test moves by hand.

import type { Clock, ClockTimer } from "../../src/runtime/time/clock.ts";

export class ManualTimer implements ClockTimer {
  pending = true;
  readonly dueMs: number;
  readonly fire: () => void;

  constructor(dueMs: number, fire: () => void) {
    this.dueMs = dueMs;
    this.fire = fire;
  }

  stop(): boolean {
    const was = this.pending;
    this.pending = false;
    return was;
  }
}

export class ManualClock implements Clock {
  nowMs = 0;
  timers: ManualTimer[] = [];

  now(): number {
    return this.nowMs;
  }

  wall(): number {
    return this.nowMs;
  }

  start(delayMs: number, fire: () => void): ClockTimer {
    const timer = new ManualTimer(this.nowMs + delayMs, fire);
    this.timers.push(timer);
    return timer;
  }

  /** The times at which pending timers are due. */
  get due(): number[] {
    return this.timers.filter((timer) => timer.pending).map((timer) => timer.dueMs);
  }

  /** Sets the time to `nowMs`, then fires every timer that is due. */
  moveTo(nowMs: number): void {
    this.nowMs = nowMs;
    for (const timer of [...this.timers]) {
      if (timer.dueMs <= nowMs && timer.stop()) timer.fire();
    }
  }
}
