/**
 * Keeps concurrent changes from exceeding the store's quota together. A change counts towards the size of the store
 * only once it is applied, so it reserves its bytes while it is in flight.
 *
 * Suppose that 10 MB are free, A has reserved 8, and B needs 5. B is not refused yet, because A may fail or merely
 * replace a value. B waits for A's outcome, and is refused only if the applied changes alone leave too little room.
 *
 * Invariant: changes are admitted in the order of their arrival, so those of one client keep their order.
 */

import { Fifo } from "../../../runtime/fifo.ts";

export class Quota {
  readonly #freeBytes: () => number;
  readonly #waiting: Fifo<{ readonly bytes: number; resolve(isReserved: boolean): void }> =
    new Fifo();
  #reservedBytes = 0;

  /** @param freeBytes returns the room that the applied changes have left. */
  constructor(freeBytes: () => number) {
    this.#freeBytes = freeBytes;
  }

  /** Resolves to true once the bytes are reserved until `release`, or to false if the store alone has no room. */
  reserve(bytes: number): Promise<boolean> {
    return new Promise((resolve) => {
      this.#waiting.push({ bytes, resolve });
      this.#admit();
    });
  }

  release(bytes: number): void {
    this.#reservedBytes -= bytes;
    this.#admit();
  }

  #admit(): void {
    const freeBytes = this.#freeBytes();
    while (this.#waiting.length > 0) {
      const { bytes = 0 } = this.#waiting.at(0) ?? {};
      const fits = bytes === 0 || this.#reservedBytes + bytes <= freeBytes;
      if (!fits && bytes <= freeBytes) return;
      if (fits) this.#reservedBytes += bytes;
      this.#waiting.shift()?.resolve(fits);
    }
  }
}
