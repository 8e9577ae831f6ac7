/**
 * Majorities, of simple and joint configurations (Raft paper 5.2, 5.3, 6). Pure functions that know nothing
 * of logs, terms or messages.
 *
 * Invariants:
 * - Any two majorities of the same voters overlap. All of Raft's safety rests on this.
 * - A joint configuration needs a majority of each half (6).
 * - An empty set of voters agrees with everything, so the missing half of a simple configuration has no
 *   influence. A configuration in use always has voters; see configuration.ts.
 */

/** Returns the number of votes that make a majority of `size` voters. */
export function majority(size: number): number {
  return Math.floor(size / 2) + 1;
}

/**
 * Returns the highest value that a majority of `voters` has reached. If the values are match indexes, that is
 * the last index stored by a majority. Infinity if there are no voters.
 */
export function majorityValue(
  voters: readonly number[],
  valueOf: (voter: number) => number,
): number {
  const size = voters.length;
  if (size === 0) return Number.POSITIVE_INFINITY;
  if (size > MAX_SORTED_VOTERS) return selectedMajorityValue(voters, valueOf);
  for (let i = 0; i < size; i++) insert(valueOf(voters[i] as number), i);
  return scratch[size - majority(size)] as number;
}

/** Returns the highest value that a majority of each half has reached. */
export function jointValue(
  voters: readonly number[],
  outgoing: readonly number[],
  valueOf: (voter: number) => number,
): number {
  const value = majorityValue(voters, valueOf);
  return outgoing.length === 0 ? value : Math.min(value, majorityValue(outgoing, valueOf));
}

/** The outcome of an election so far. */
export type Tally = "won" | "lost" | "pending";

/**
 * Returns the outcome of an election among `voters`. `voteOf` returns true for a vote that was granted, false
 * for one that was denied, and undefined for one still to come. The election is lost once the remaining votes
 * cannot make a majority.
 */
export function majorityTally(
  voters: readonly number[],
  voteOf: (voter: number) => boolean | undefined,
): Tally {
  if (voters.length === 0) return "won";
  let granted = 0;
  let open = 0;
  for (const voter of voters) {
    const vote = voteOf(voter);
    if (vote === undefined) open++;
    else if (vote) granted++;
  }
  const needed = majority(voters.length);
  if (granted >= needed) return "won";
  return granted + open >= needed ? "pending" : "lost";
}

/** Returns "won" if both halves are won, and "lost" if either is lost. */
export function jointTally(
  voters: readonly number[],
  outgoing: readonly number[],
  voteOf: (voter: number) => boolean | undefined,
): Tally {
  const one = majorityTally(voters, voteOf);
  const other = majorityTally(outgoing, voteOf);
  if (one === "lost" || other === "lost") return "lost";
  return one === "won" && other === "won" ? "won" : "pending";
}

/** Up to this number of voters, insertion sort is faster than selection. */
const MAX_SORTED_VOTERS = 16;

/** Scratch space, since a majority is computed for every append. It grows to the largest set of voters. */
let scratch = new Float64Array(MAX_SORTED_VOTERS);

/** Inserts `value` into scratch[0 .. length - 1], which is in ascending order. */
function insert(value: number, length: number): void {
  let at = length;
  while (at > 0 && (scratch[at - 1] as number) > value) {
    scratch[at] = scratch[at - 1] as number;
    at--;
  }
  scratch[at] = value;
}

function selectedMajorityValue(
  voters: readonly number[],
  valueOf: (voter: number) => number,
): number {
  const size = voters.length;
  if (scratch.length < size) scratch = new Float64Array(size);
  for (let i = 0; i < size; i++) scratch[i] = valueOf(voters[i] as number);
  return select(size - majority(size), size);
}

/** Returns the value that would be at `rank` if scratch[0 .. size - 1] were sorted (Hoare's quickselect). */
function select(rank: number, size: number): number {
  let low = 0;
  let high = size - 1;
  while (low < high) {
    const pivot = scratch[(low + high) >> 1] as number;
    let left = low;
    let right = high;
    while (left <= right) {
      while ((scratch[left] as number) < pivot) left++;
      while ((scratch[right] as number) > pivot) right--;
      if (left > right) break;
      const moved = scratch[left] as number;
      scratch[left++] = scratch[right] as number;
      scratch[right--] = moved;
    }
    if (rank <= right) high = right;
    else if (rank >= left) low = left;
    else break;
  }
  return scratch[rank] as number;
}
