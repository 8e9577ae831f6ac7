/** Random choices from a list, which the seed of the simulation determines. */

import { randomBelow } from "../../runtime/scheduler/random.ts";

export function pick<T>(values: readonly T[]): T {
  return values[randomBelow(values.length)] as T;
}

export function shuffled<T>(values: readonly T[]): readonly T[] {
  const left = [...values];
  return values.map(() => left.splice(randomBelow(left.length), 1)[0] as T);
}
