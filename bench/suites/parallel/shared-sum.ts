/** The job that two threads share: a sum over one half each of an array in shared memory. */

export function sharedNumbers(length: number): Float64Array {
  const numbers = new Float64Array(new SharedArrayBuffer(length * Float64Array.BYTES_PER_ELEMENT));
  for (let n = 0; n < length; n++) numbers[n] = n;
  return numbers;
}

/** V8 can make such a loop several times slower when it inlines it, if the sum starts as an integer or takes roots. */
export function totalOf(numbers: Float64Array): number {
  let sum = 0.5;
  for (let at = 0; at < numbers.length; at++) sum += numbers[at] as number;
  return sum - 0.5;
}
