/**
 * A pool of the channels or queues that carry replies, which saves an allocation for each proposal. Both nodes use it,
 * so that it favours neither in a benchmark.
 */

/**
 * A value, or an error as a rejected promise, which makes the caller's wait throw. A record
 * `{ value, error }` would need a second promise to unwrap it, and a commit would take up to 40 %
 * longer.
 */
export type Outcome<T> = T | Promise<never>;

export function failure(error: unknown): Outcome<never> {
  const rejected = Promise.reject(error);
  rejected.catch(() => {}); // it may wait in a buffer
  return rejected;
}

/** About 2 MB. */
const MAX_POOLED = 8_192;

/**
 * Like Go's sync.Pool. With many callers, a new channel or queue for each reply would keep the garbage collector busy.
 */
export class ReplyPool<Slot> {
  readonly #free: Slot[] = [];
  readonly #Slot: new (
    pool: ReplyPool<Slot>,
  ) => Slot;

  constructor(slot: new (pool: ReplyPool<Slot>) => Slot) {
    this.#Slot = slot;
  }

  get(): Slot {
    return this.#free.pop() ?? new this.#Slot(this);
  }

  put(slot: Slot): void {
    if (this.#free.length < MAX_POOLED) this.#free.push(slot);
  }
}
