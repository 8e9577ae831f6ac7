/** The random choices of the faults. They are independent of the program's random numbers and of its scheduler. */

import { SideStream } from "../../../testing/random.ts";

/** Separate streams keep a scenario the same when the number of messages changes. */
const SALTS = { scenario: 0x2c1b_3c6d, network: 0x297a_2d39 };

export class Random extends SideStream {
  constructor(seed: number, purpose: keyof typeof SALTS) {
    super(seed, SALTS[purpose]);
  }

  chance(probability: number): boolean {
    return this.next() < probability;
  }

  below(limit: number): number {
    return Math.floor(this.next() * limit);
  }

  /** Returns `count` of the ids. */
  sample(ids: readonly number[], count: number): number[] {
    const rest = [...ids];
    return ids.slice(0, count).flatMap(() => rest.splice(this.below(rest.length), 1));
  }
}
