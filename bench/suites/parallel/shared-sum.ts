/** The job that two threads share: a sum over one half each of an array in shared memory. */

export function sharedNumbers(length: number): Float64Array {
  const numbers = new Float64Array(new SharedArrayBuffer(length * Float64Array.BYTES_PER_ELEMENT));
  for (let n = 0; n < length; n++) numbers[n] = n;
  return numbers;
}

/** Keeps the sum in memory. With a local variable, V8 can halve the loop's speed on one thread, which hides the other half. */
export function totalOf(numbers: Float64Array): number {
  const sum = new Float64Array(1);
  for (let at = 0; at < numbers.length; at++) (sum[0] as number) += numbers[at] as number;
  return sum[0] as number;
}
