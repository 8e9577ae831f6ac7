/**
 * Keeps connections from using up the file descriptors of this process.
 *
 * Invariant: connections leave KEPT_FOR_FILES descriptors free, since a node that cannot open its next segment or
 * snapshot must stop. As descriptors run out, clients are refused first, then forwarded requests, and other nodes last.
 */

const KEPT_FOR_FILES = 48;
const MIN_FOR_CONNECTIONS = 16;

/**
 * The descriptors that each kind of connection leaves to the kinds below it: a `share` of all, but
 * at `most` so many.
 */
const margins = {
  client: { share: 1 / 4, most: 128 },
  forward: { share: 1 / 8, most: 32 },
  node: { share: 0, most: 0 },
} as const;

export class Descriptors {
  readonly #limit: number;
  readonly #forConnections: number;
  #used = 0;

  /**
   * @param limit is Infinity if there is none, as on Windows, or if a sandbox hides it.
   * @throws {Error} if `limit` leaves too few beside the `open` ones.
   */
  constructor(limit: number, open: number) {
    const needed = open + KEPT_FOR_FILES + MIN_FOR_CONNECTIONS;
    if (limit < needed)
      throw new Error(
        `the limit on open files is ${limit}, but a node needs ${needed}; raise it with ulimit -n`,
      );
    this.#limit = limit;
    this.#forConnections = limit - open - KEPT_FOR_FILES;
  }

  /** Counts a connection until it closes. */
  count(connection: { once(event: "close", listener: () => void): unknown }): void {
    this.#used++;
    connection.once("close", () => this.#used--);
  }

  /** Returns the reason why this kind of user may not have another connection, or null if it may. */
  refusalFor(user: keyof typeof margins): string | null {
    if (this.#limit === Number.POSITIVE_INFINITY) return null;
    const { share, most } = margins[user];
    if (this.#used < this.#forConnections - Math.min(most, share * this.#forConnections))
      return null;
    return `the limit of ${this.#limit} open files allows no more connections; raise it with ulimit -n`;
  }
}
