/** The key that marks an object on which the goroutines of several threads can wait, such as a shared channel. */
export const SPANS_THREADS: unique symbol = Symbol("spans threads");
