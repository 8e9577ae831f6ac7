/** Checks values received from channels that the programs never close. */

/**
 * Returns the received number. @throws {Error} if it is undefined, which means that the channel is closed.
 */
export function open(value: number | undefined): number {
  if (value === undefined) throw new Error("unexpected closed channel");
  return value;
}
