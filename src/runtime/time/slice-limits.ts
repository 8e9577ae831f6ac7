/**
 * The limits of time slices; see time-slice.ts. They have their own file because esbuild inlines constants only from
 * a file without imports.
 */

// With 1 ms, timers are late by about a millisecond at most; a macrotask costs 0.9 us.
export const SLICE_MS = 1;
// The number of operations between two readings of the clock, each of which costs as much as ten operations.
// It starts small because the cost of this program's operations is not known yet.
export const FIRST_STRIDE = 16;
export const LARGEST_STRIDE = 512;

export const CALLS_PER_READING = 16;
// Starting a goroutine is so cheap that more readings would slow it by over 5 %.
export const STARTS_PER_READING = 24;

// The size of a batch of the run queue, and of a simulation. Microtasks run between batches, and a
// batch counts towards the time slice as a whole.
export const STEPS_PER_MICROTASK = 64;

// The length from which a run of failures is taken for a loop.
export const LONGEST_FREE_RUN = 256;

export const OPERATIONS_PER_ISOLATED_SLICE = 4096;

export const GRACE_MS = 100;
// The grace is the extra time under fake timers. A long slice may mean that the OS paused the process, which must not
// use up the whole grace.
export const MOST_GRACE_PER_SLICE_MS = 10;
// A loop that only polls reaches this limit much sooner.
export const GRACE_OPERATIONS = 100_000;
