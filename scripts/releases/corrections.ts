// The releases, and those of their tests that no longer hold. A test belongs here only if it expects a wrong result,
// which a comment names. For any other difference, fix the package.

/** From the first to the last. */
export const releases: readonly string[] = [
  "6f71040",
  "ed46f53",
  "98e291a",
  "f80b6e87",
  "701523bb",
  "9fcb571a",
  "0e192470",
  "c2d89dd2",
  "06fec644",
  "d3181d9b",
  "17be1f4e",
  "dd82770a",
  "ac250080",
  "b7bef4f8",
  "6957ca01",
  "ec52e607",
];

/** The corrected tests of each release, by the names that `npm run test:releases` prints. */
export const corrections: Readonly<Record<string, readonly string[]>> = {
  "6957ca01": [
    // The first chapter's title named a student who had not been introduced.
    "test/tools/cli/examples/command.long.test.ts: examples leaves the path through the student's paper on a screen of 24 lines",
  ],
  b7bef4f8: [
    // Waits left an interval running, which a check for leaks reported.
    "test/runtime/fake-globals.test.ts: the interval that times waits is neither started nor stopped on a fake clock",
    // The path through the student's paper opened with a four-case select, and did not show his listings first.
    "test/tools/cli/examples/command.long.test.ts: examples leaves the path through the student's paper on a screen of 24 lines",
    "test/tools/cli/examples/command.long.test.ts: examples puts the receive beside the join in 80 columns",
  ],
  ac250080: [
    // Waits left an interval running, which a check for leaks reported.
    "test/runtime/fake-globals.test.ts: the interval that times waits is neither started nor stopped on a fake clock",
    // The full name of a language was refused.
    'test/tools/cli/main.test.ts: goroutine-kit answers "examples 2 --lang python" with one line that suggests py',
    // A deploy that only moved a function was refused.
    "test/csp/parallel/modules.isolated.test.ts: fails every kind of call to a function that has moved",
    "test/csp/parallel/modules.isolated.test.ts: refuses a reload that displaces any function of a warm module, but takes up edits",
    "test/csp/parallel/modules.isolated.test.ts: takes a function appended to others from the same wrapper, but not one inserted",
  ],
  dd82770a: [
    // Waits left an interval running, which a check for leaks reported.
    "test/runtime/fake-globals.test.ts: the interval that times waits is neither started nor stopped on a fake clock",
    // The full name of a language was refused.
    'test/tools/cli/main.test.ts: goroutine-kit answers "examples 2 --lang python" with one line that suggests py',
    // The path through the paper came first in a long list, and scrolled out of view.
    "test/tools/cli/examples/command.long.test.ts: examples opens the full list with the path through the student's paper",
    // In 80 columns, two long programs side by side wrapped too much to follow.
    'test/tools/cli/examples/command.long.test.ts: examples in 80 columns with [], has the rows ["ts|threads.ts","go|py"]',
    // One module's failed import ended the worker of other modules, with their state.
    "test/csp/parallel/set-up.isolated.test.ts: a failed import lets the worker finish its other work",
    "test/csp/parallel/set-up.isolated.test.ts: a failed import keeps a worker that serves other modules until a retry succeeds",
    "test/csp/parallel/set-up.isolated.test.ts: a failed import replaces a worker that lacks a warm module, since its goroutines would count as work",
    // The table labelled programs without a lock as "lock style". The JSON keeps its labels.
    "test/tools/cli/metrics.long.test.ts: metrics prints a table with a line for each program of an example",
  ],
  "17be1f4e": [
    // Waits left an interval running, which a check for leaks reported.
    "test/runtime/fake-globals.test.ts: the interval that times waits is neither started nor stopped on a fake clock",
    // The full name of a language was refused.
    'test/tools/cli/main.test.ts: goroutine-kit answers "examples 2 --lang python" with one line that suggests py',
    // The table labelled programs without a lock as "lock style". The JSON keeps its labels.
    "test/tools/cli/metrics.long.test.ts: metrics prints a table with a line for each program of an example",
    // A worker whose import had failed stayed in the pool, and failed every later call.
    "test/csp/parallel/controls.isolated.test.ts: warmUp rejects if the import fails or crashes, and keeps nothing warm",
    // In 80 columns, the programs of an example were not side by side, as the README said.
    "test/tools/cli/examples/command.long.test.ts: examples prints each program in one piece if there is no room for two columns",
  ],
  "9fcb571a": [
    // Correct programs were warned that an argument has no effect. These three warnings cannot be certain.
    "test/runtime/misplaced.test.ts: warns once of a number in place of the options",
    "test/runtime/misplaced.test.ts: map warns of the option stopOnError beside its signal",
    "test/runtime/misplaced.test.ts: retry warns of the option attempts beside its signal",
    "test/runtime/misplaced.test.ts: broadcast warns of the option keepOpen beside its signal",
    "test/runtime/misplaced.test.ts: subscribe warns of the option capacity beside its signal",
    "test/runtime/misplaced.test.ts: acquire warns of the option priority beside its signal",
    "test/runtime/misplaced.test.ts: acquire warns of the option weight beside its signal",
    "test/runtime/misplaced.test.ts: select warns of a context in a case",
    // A latest-value broadcast fell ever further behind a CPU-bound reader, because it delivered whole bursts.
    "test/pipeline/broadcast.test.ts: a burst, with dropOldest, reaches the readers that wait in full, with a capacity of 1",
    "test/pipeline/broadcast.test.ts: a burst, with dropOldest, reaches a reader that waits for a tick after each value, as Node's streams do",
    "test/pipeline/broadcast.test.ts: a burst, with dropOldest, is not held back by a stuck reader in a program that is never idle",
    "test/pipeline/broadcast.test.ts: a burst, with dropOldest, takes no virtual time, and reaches a reader that has caught up again",
    // A running call evicted a finished one, which then missed its cancellation.
    "test/context/listeners.test.ts: a map without a context keeps only its latest calls",
    // A deadlock report lacked the source line of each wait. These tests expect nothing below a goroutine's heading.
    "test/threading/main.test.ts: a program ends with status 2 and a report if its threads wait for each other",
    "test/parallel/deadlock.test.ts: a program whose goroutines all wait forever exits with status 2 and a report that lists the goroutines of each thread",
    "test/parallel/deadlock.test.ts: a program whose goroutines all wait forever exits with status 2 and a report if a worker is idle",
    // A stray argument was echoed although it may be a secret.
    'test/cli/raft-serve.test.ts: the command line ["extra"] is refused with a reason',
    // A lease that 0.4.0 granted was refused needlessly.
    "test/nats/lease.test.ts: a lease on NATS is refused if its bucket would drop it before the first renewal",
  ],
  "701523bb": [
    // A signal that a process sent itself after `stop` did not end it. These tests send it in place of a launcher's copy.
    "test/runtime/signals.test.ts: after notifyContext was stopped the copy of SIGINT that a launcher forwards is ignored",
    "test/runtime/signals.test.ts: after notifyContext was stopped the copy of SIGTERM that a launcher forwards is ignored",
    // A simulation failed where the named imports of Node's modules cannot be updated.
    "test/workers/hosts/hosts.test.ts: a process that cannot open its standard output",
    // An exploration refused a correct test whose module has a debounce or a sweeper, which it took for a cached clock. It
    // cannot tell them apart, and warns of both.
    "test/testing/dropped-timers.test.ts: explore refuses a clock that a dropped interval updates",
    "test/testing/dropped-timers.test.ts: explore refuses a clock that a dropped chain updates",
    "test/testing/dropped-timers.test.ts: explore refuses a clock that a dropped refresh updates",
    "test/testing/dropped-timers.test.ts: exploreAll refuses a clock that a dropped interval updates",
    "test/testing/dropped-timers.test.ts: exploreAll refuses a clock that a dropped chain updates",
    "test/testing/dropped-timers.test.ts: exploreAll refuses a clock that a dropped refresh updates",
  ],
  f80b6e87: [
    // An error that was no cancellation, such as a failed last flush, was dropped if it came after the end of a group's
    // block or the stop of a source.
    "test/sync/errgroup-scope.test.ts: the block of an errgroup ends its goroutines if it has a goroutine that fails once it is cancelled",
    "test/interop/lost-errors.test.ts: what an errgroup throws once it is given up goes to the observers alone",
    "test/interop/lost-errors.test.ts: what a source throws once it is given up goes to the observers alone",
    // A simulation that would have ended failed as a hang once its intervals had fired 250,000 times.
    "test/testing/no-false-blame.test.ts: beside an interval a hang is reported long before maxSteps",
  ],
  "98e291a": [
    // A process ended with status 0 although it had printed an errgroup's lost error.
    "test/sync/lost-errors.test.ts: an errgroup that has failed is reported at the end of the process",
    "test/sync/lost-errors.test.ts: an errgroup that has failed is reported if the only wait for it was cancelled",
    "test/sync/lost-errors.test.ts: an errgroup that has failed is reported once when it is garbage-collected",
    // A garbage collection ended a running server, for the error of one of its sources.
    "test/interop/lost-errors.test.ts: the unnoticed error of a source fails the process when the source is collected",
    // An exploration lacked the order of a real run in which a callback calls the program.
    "test/testing/platform.test.ts: only the real order is explored for jobs and ticks",
  ],
};

/**
 * The tests up to 0.9.0 that expect a text that has since been reworded, by a part of their titles. reworded.ts covers the
 * messages that follow its pattern.
 */
export const rewordedTests: readonly string[] = [
  // Values were described by their private classes.
  "gets an error that says what to write instead",
  "a batch is rejected as a whole if one value is not supported",
  "a refusal does not recommend transfer for an object that cannot be transferred either",
  "a transferred buffer cannot be sent again by the sender",
  "a channel of one thread cannot be sent, and the error names its path",
  // These messages were hard to read, or did not name the function.
  "of another entry point warns of a signal after its arguments",
  "threading warns of a signal as a timeout",
  "newTicker throws Go's message, with the interval",
  "keys are read with any consistency, and from followers",
  "shutdown warns once of an option that it does not know",
  "only unknown options cause a warning",
  "refuses to start if --peers names other founders",
  // The warning came once for each value.
  "warns of a priority that is no number",
  // A mistyped name got the whole help, without a suggestion.
  "and prints its usage",
  "says no more than that an option is unknown",
  "refuses an unknown command",
  '"--twin","go"] is refused',
  '"--loud"] is refused',
  'says what is wrong with ["--twin","python"]',
  'says what is wrong with ["--sed","1"]',
  // The list of examples looked unsorted, and a narrow terminal showed their programs in fragments.
  "examples lists the examples that match a word",
  "examples in 80 columns with []",
  // The two styles of an example were far apart, under names that the manual does not use. The JSON keeps its labels.
  "metrics prints a table with a line for each program of an example",
  "examples prints the sources of an example, each with its output",
  "examples prints only the sources with --source",
];
