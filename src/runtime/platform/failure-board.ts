/**
 * Memory through which worker threads report failures to the main thread. A worker gets no event when the process
 * exits, so it posts the text of an unreported error in advance, and takes that back if somebody asks for the error.
 *
 * Invariants:
 * - `POSTED` counts every text that has not been taken back, also those for which no slot was free.
 * - The first word of a slot is 0 if it is free, `WRITING` while its text is incomplete, and then the text's length.
 */

/** The word that is 1 once the exit status must not be 0. Copies of version 0.3 know only this one. */
export const FAILED = 0;
const POSTED = 1;
const FIRST_SLOT = 2;
const SLOTS = 16;
/** One for the length, and one for each character. */
const SLOT_WORDS = 2048;
const WRITING = -1;
const BOARD_WORDS = FIRST_SLOT + SLOTS * SLOT_WORDS;

export function newBoard(): Int32Array {
  return new Int32Array(new SharedArrayBuffer(4 * BOARD_WORDS));
}

/** Posts a text, which must not be empty. Returns the function that takes it back. */
export function post(board: Int32Array, text: string): () => void {
  // The main thread may run an earlier version.
  if (board.length !== BOARD_WORDS) return () => {};
  Atomics.add(board, POSTED, 1);
  let at = FIRST_SLOT;
  while (at < BOARD_WORDS && Atomics.compareExchange(board, at, 0, WRITING) !== 0) at += SLOT_WORDS;
  if (at < BOARD_WORDS) {
    const length = Math.min(text.length, SLOT_WORDS - 1);
    for (let i = 0; i < length; i++) board[at + 1 + i] = text.charCodeAt(i);
    Atomics.store(board, at, length);
  }
  return () => {
    Atomics.sub(board, POSTED, 1);
    if (at < BOARD_WORDS) Atomics.store(board, at, 0);
  };
}

/** Returns the texts that are posted, and a line about those that had no room. */
export function postedTexts(board: Int32Array): string[] {
  const texts: string[] = [];
  for (let at = FIRST_SLOT; at < BOARD_WORDS; at += SLOT_WORDS) {
    const length = Atomics.load(board, at);
    if (length > 0) texts.push(String.fromCharCode(...board.subarray(at + 1, at + 1 + length)));
  }
  const more = Atomics.load(board, POSTED) - texts.length;
  if (more > 0) texts.push(`errors on worker threads that nobody waited for, not shown: ${more}`);
  return texts;
}
