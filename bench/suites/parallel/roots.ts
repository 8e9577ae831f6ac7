/** The job that two threads share: a sum over one half each of an array in shared memory. */

/** Returns a shared array that holds the squares of 0, 1, 2 and so on, whose roots are exact. */
export function sharedSquares(length: number): Float64Array {
  const squares = new Float64Array(new SharedArrayBuffer(length * Float64Array.BYTES_PER_ELEMENT));
  for (let n = 0; n < length; n++) squares[n] = n * n;
  return squares;
}

export function sumOfRoots(squares: Float64Array): number {
  let sum = 0;
  for (let at = 0; at < squares.length; at++) sum += Math.sqrt(squares[at] as number);
  return sum;
}
