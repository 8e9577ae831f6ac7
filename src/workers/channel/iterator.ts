/** `for await` over a shared channel. */

import { returned } from "../../runtime/scheduler/scheduler.ts";
import { type ChannelIterator, END } from "../../runtime/waits/iterators.ts";

type Step<T> = IteratorResult<T, undefined>;
type End<T> = (result: () => Step<T>) => void;

/**
 * An option for a receive (see `Limits.parked`), through which the iterator gets a function that ends the wait early.
 */
interface Endable<T> {
  /** Returns a function to call once the wait has ended in another way. */
  readonly parked: (end: End<T>) => () => void;
}

/** Returns an iterator that calls `next` for each value. Its `return` ends any receives that are still waiting. */
export function channelIterator<T>(
  next: (endable: Endable<T>) => Promise<Step<T>>,
): ChannelIterator<T> {
  let left = false;
  const waits = new Set<End<T>>();
  const endable: Endable<T> = {
    parked: (end) => {
      waits.add(end);
      return () => waits.delete(end);
    },
  };
  const iterator: ChannelIterator<T> = {
    next: () => (left ? Promise.resolve(returned(END)) : next(endable)),
    return: () => {
      left = true;
      for (const end of waits) end(() => END);
      waits.clear();
      return Promise.resolve(END);
    },
    [Symbol.asyncIterator]: () => iterator,
  };
  return iterator;
}
