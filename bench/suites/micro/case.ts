/** Performs an operation of goroutine-kit `count` times, and returns how often it was done. */
export type Case = (count: number) => number | Promise<number>;
