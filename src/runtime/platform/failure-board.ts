/**
 * Memory through which worker threads report failures to the main thread. A worker gets no event when the process
 * exits, so it posts the text of an unreported error in advance, and takes that back if somebody asks for the error.
 *
 * Invariants:
 * - `POSTED` counts every text that has not been taken back, also those for which no slot was free.
 * - The first word of a slot is 0 if it is free, `WRITING` while its text is incomplete, and then the text's length.
 * - A text in a slot is printed by exactly one thread: the one that has replaced its length with `PRINTING`.
 */

/** The word that is 1 once the exit status must not be 0. Copies of version 0.3 know only this one. */
export const FAILED = 0;
const POSTED = 1;
const FIRST_SLOT = 2;
const SLOTS = 16;
/** One for the length, and one for each character. */
const SLOT_WORDS = 2048;
const WRITING = -1;
const PRINTING = -2;
/** The longest time for which the exit waits for a worker that is printing. */
const PRINTING_MS = 1000;
const BOARD_WORDS = FIRST_SLOT + SLOTS * SLOT_WORDS;

export function newBoard(): Int32Array {
  return new Int32Array(new SharedArrayBuffer(4 * BOARD_WORDS));
}

/** A text on the board. */
export interface Notice {
  /** Returns true if the caller may print the text, and false if the main thread does. Call `withdraw` afterwards. */
  claim(): boolean;
  withdraw(): void;
}

/** Posts a text, which must not be empty. */
export function post(board: Int32Array, text: string): Notice {
  // The main thread may run an earlier version.
  if (board.length !== BOARD_WORDS) return { claim: () => true, withdraw() {} };
  Atomics.add(board, POSTED, 1);
  const length = Math.min(text.length, SLOT_WORDS - 1);
  let at = FIRST_SLOT;
  while (at < BOARD_WORDS && Atomics.compareExchange(board, at, 0, WRITING) !== 0) at += SLOT_WORDS;
  const hasSlot = at < BOARD_WORDS;
  if (hasSlot) {
    for (let i = 0; i < length; i++) board[at + 1 + i] = text.charCodeAt(i);
    Atomics.store(board, at, length);
  }
  return {
    claim: () => !hasSlot || Atomics.compareExchange(board, at, length, PRINTING) === length,
    withdraw() {
      Atomics.sub(board, POSTED, 1);
      if (!hasSlot) return;
      Atomics.store(board, at, 0);
      Atomics.notify(board, at);
    },
  };
}

/** For the main thread at its exit: claims the texts that are posted, and adds a line about those that had no room. */
export function claimTexts(board: Int32Array): string[] {
  const texts: string[] = [];
  for (let at = FIRST_SLOT; at < BOARD_WORDS; at += SLOT_WORDS) {
    const length = Atomics.load(board, at);
    const text = String.fromCharCode(...board.subarray(at + 1, at + 1 + Math.max(length, 0)));
    if (length > 0 && Atomics.compareExchange(board, at, length, PRINTING) === length)
      texts.push(text);
    else Atomics.wait(board, at, PRINTING, PRINTING_MS);
  }
  const more = Atomics.load(board, POSTED) - texts.length;
  if (more > 0) texts.push(`errors on worker threads that nobody waited for, not shown: ${more}`);
  return texts;
}
