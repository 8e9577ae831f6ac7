/**
 * A notation for schedules that can be shrunk. A seed cannot be made simpler, so explain.ts rewrites a failing run as a
 * list of switches, which are the exceptions to a default rule, and then removes as many as it can. By the rule, a
 * goroutine runs for as long as it is ready, then the oldest ready one does; timers come last, and steps do not
 * overlap.
 *
 * Format: switches are separated by spaces. Timers count as goroutine 0.
 * - `2.3>4`: after the third step of goroutine 2, goroutine 4 runs.
 * - `2.3>0:1`: the same, for the second of several candidates with that id.
 * - `2.3+1`: the offset (schedule.ts) after that step is 1.
 *
 * Invariant: every subset of a schedule's switches is a schedule too, since one that does not apply is ignored.
 */

import { OptionError } from "../errors/errors.ts";
import { callerOf, DRAINED, drawSchedule, orderOf, type Schedule } from "./schedule.ts";
import type { Strategy } from "./strategy.ts";

const SWITCH = /^(\d+\.\d+[>+])(\d+)(?::(\d+))?$/;

/** @throws {OptionError} if `text` is not a list of switches. */
export function parseSwitches(text: unknown): string[] {
  const switches = typeof text === "string" ? (text.match(/\S+/g) ?? []) : null;
  if (switches?.every((each) => SWITCH.test(each))) return switches;
  throw new OptionError("switches", text, 'the text that an ExploreError prints, such as "2.1>3"');
}

/** Returns the strategy in which the seed makes all choices. */
export function seeded(seed: number, defersIOCheck = false): Strategy {
  const order = orderOf(seed);
  return {
    origin: seed,
    order,
    caller: callerOf(seed),
    defersIOCheck,
    schedule: () => drawSchedule(order),
  };
}

/**
 * Returns the strategy that follows `switches`, or the seed if that is null. Adds the switches that the run takes to
 * `taken`.
 */
export function following(
  seed: number,
  switches: readonly string[] | null,
  taken: string[] = [],
): Strategy {
  const strategy = seeded(seed);
  return {
    ...strategy,
    explains: true,
    schedule: () => new Switching(strategy.schedule(), switches, taken),
  };
}

class Switching implements Schedule {
  /** Asked even if it is overruled, so that the program draws the same random numbers as under the seed. */
  readonly #seeded: Schedule;
  readonly #given: Map<string, readonly [number, number]> | null;
  readonly #taken: string[];
  /** The number of steps of each goroutine. */
  readonly #steps: number[] = [];
  #running = 0;

  constructor(seeded: Schedule, given: readonly string[] | null, taken: string[]) {
    this.#seeded = seeded;
    this.#taken = taken;
    this.#given = given === null ? null : new Map();
    for (const each of given ?? []) {
      const [, key = "", value, nth = 0] = SWITCH.exec(each) ?? [];
      this.#given?.set(key, [Number(value), Number(nth)]);
    }
  }

  get #place(): string {
    return `${this.#running}.${this.#steps[this.#running] ?? 0}`;
  }

  choose(count: number, goroutineAt: (index: number) => number): number {
    const ids = Array.from({ length: count }, (_, index) => goroutineAt(index));
    const candidatesOf = (id: number) => [...ids.keys()].filter((index) => ids[index] === id);
    const usual = this.#byRule(ids);
    const key = `${this.#place}>`;
    let chosen = this.#seeded.choose(count, goroutineAt);
    if (this.#given !== null) {
      const target = this.#given.get(key);
      chosen = target === undefined ? usual : (candidatesOf(target[0])[target[1]] ?? usual);
    }
    const id = ids[chosen] as number;
    if (chosen !== usual) {
      const nth = candidatesOf(id).indexOf(chosen);
      this.#taken.push(nth === 0 ? `${key}${id}` : `${key}${id}:${nth}`);
    }
    this.#running = id;
    this.#steps[id] = (this.#steps[id] ?? 0) + 1;
    return chosen;
  }

  offset(usesTicks: boolean): number {
    const key = `${this.#place}+`;
    const drawn = this.#seeded.offset?.(usesTicks) ?? DRAINED;
    const offset = this.#given === null ? drawn : (this.#given.get(key)?.[0] ?? DRAINED);
    if (offset !== DRAINED) this.#taken.push(`${key}${offset}`);
    return offset;
  }

  #byRule(ids: readonly number[]): number {
    if (this.#running !== 0 && ids.includes(this.#running)) return ids.indexOf(this.#running);
    return ids.indexOf(
      ids.reduce((oldest, id) => (oldest === 0 || (id !== 0 && id < oldest) ? id : oldest)),
    );
  }
}
