/** An operation of goroutine-kit, repeated many times. */

export interface Case {
  readonly name: string;
  /** Performs the operation `count` times and returns how often it was done. */
  run(count: number): number | Promise<number>;
}
