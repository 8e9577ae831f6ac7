// The releases, and those of their tests that no longer hold. A test belongs here only if it expects a wrong result,
// which the entry names. For any other difference, fix the package.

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
];

export interface Correction {
  readonly wrongResult: string;
  /** The names that `npm run test:releases` prints, by release. */
  readonly tests: Readonly<Record<string, readonly string[]>>;
}

export const corrections: readonly Correction[] = [
  {
    wrongResult: "The full name of a language was refused.",
    tests: Object.fromEntries(
      ["17be1f4e", "dd82770a", "ac250080"].map((release) => [
        release,
        [
          'test/tools/cli/main.test.ts: goroutine-kit answers "examples 2 --lang python" with one line that suggests py',
        ],
      ]),
    ),
  },
  {
    wrongResult: "A deploy that only moved a function was refused.",
    tests: {
      ac250080: [
        "fails every kind of call to a function that has moved",
        "refuses a reload that displaces any function of a warm module, but takes up edits",
        "takes a function appended to others from the same wrapper, but not one inserted",
      ].map((title) => `test/csp/parallel/modules.isolated.test.ts: ${title}`),
    },
  },
  {
    wrongResult: "The path through the paper came first in a long list, and scrolled out of view.",
    tests: {
      dd82770a: [
        "test/tools/cli/examples/command.long.test.ts: examples opens the full list with the path through the student's paper",
      ],
    },
  },
  {
    wrongResult: "In 80 columns, two long programs side by side wrapped too much to follow.",
    tests: {
      dd82770a: [
        'test/tools/cli/examples/command.long.test.ts: examples in 80 columns with [], has the rows ["ts|threads.ts","go|py"]',
      ],
    },
  },
  {
    wrongResult: "One module's failed import ended the worker of other modules, with their state.",
    tests: {
      dd82770a: [
        "lets the worker finish its other work",
        "keeps a worker that serves other modules until a retry succeeds",
        "replaces a worker that lacks a warm module, since its goroutines would count as work",
      ].map((title) => `test/csp/parallel/set-up.isolated.test.ts: a failed import ${title}`),
    },
  },
  {
    wrongResult:
      'The table labelled programs without a lock as "lock style". The JSON keeps its labels.',
    tests: {
      "17be1f4e": [
        "test/tools/cli/metrics.long.test.ts: metrics prints a table with a line for each program of an example",
      ],
      dd82770a: [
        "test/tools/cli/metrics.long.test.ts: metrics prints a table with a line for each program of an example",
      ],
    },
  },
  {
    wrongResult:
      "A worker whose import had failed stayed in the pool, and failed every later call.",
    tests: {
      "17be1f4e": [
        "test/csp/parallel/controls.isolated.test.ts: warmUp rejects if the import fails or crashes, and keeps nothing warm",
      ],
    },
  },
  {
    wrongResult:
      "In 80 columns, the programs of an example were not side by side, as the README said.",
    tests: {
      "17be1f4e": [
        "test/tools/cli/examples/command.long.test.ts: examples prints each program in one piece if there is no room for two columns",
      ],
    },
  },
  {
    wrongResult:
      "Correct programs were warned that an argument has no effect. These three warnings cannot be certain.",
    tests: {
      "9fcb571a": [
        "test/runtime/misplaced.test.ts: warns once of a number in place of the options",
        "test/runtime/misplaced.test.ts: map warns of the option stopOnError beside its signal",
        "test/runtime/misplaced.test.ts: retry warns of the option attempts beside its signal",
        "test/runtime/misplaced.test.ts: broadcast warns of the option keepOpen beside its signal",
        "test/runtime/misplaced.test.ts: subscribe warns of the option capacity beside its signal",
        "test/runtime/misplaced.test.ts: acquire warns of the option priority beside its signal",
        "test/runtime/misplaced.test.ts: acquire warns of the option weight beside its signal",
        "test/runtime/misplaced.test.ts: select warns of a context in a case",
      ],
    },
  },
  {
    wrongResult:
      "A latest-value broadcast fell ever further behind a CPU-bound reader, because it delivered whole bursts.",
    tests: {
      "9fcb571a": [
        "test/pipeline/broadcast.test.ts: a burst, with dropOldest, reaches the readers that wait in full, with a capacity of 1",
        "test/pipeline/broadcast.test.ts: a burst, with dropOldest, reaches a reader that waits for a tick after each value, as Node's streams do",
        "test/pipeline/broadcast.test.ts: a burst, with dropOldest, is not held back by a stuck reader in a program that is never idle",
        "test/pipeline/broadcast.test.ts: a burst, with dropOldest, takes no virtual time, and reaches a reader that has caught up again",
      ],
    },
  },
  {
    wrongResult: "A running call evicted a finished one, which then missed its cancellation.",
    tests: {
      "9fcb571a": [
        "test/context/listeners.test.ts: a map without a context keeps only its latest calls",
      ],
    },
  },
  {
    wrongResult:
      "A deadlock report lacked the source line of each wait. These tests expect nothing below a goroutine's heading.",
    tests: {
      "9fcb571a": [
        "test/threading/main.test.ts: a program ends with status 2 and a report if its threads wait for each other",
        "test/parallel/deadlock.test.ts: a program whose goroutines all wait forever exits with status 2 and a report that lists the goroutines of each thread",
        "test/parallel/deadlock.test.ts: a program whose goroutines all wait forever exits with status 2 and a report if a worker is idle",
      ],
    },
  },
  {
    wrongResult: "A stray argument was echoed although it may be a secret.",
    tests: {
      "9fcb571a": [
        'test/cli/raft-serve.test.ts: the command line ["extra"] is refused with a reason',
      ],
    },
  },
  {
    wrongResult: "A lease that 0.4.0 granted was refused needlessly.",
    tests: {
      "9fcb571a": [
        "test/nats/lease.test.ts: a lease on NATS is refused if its bucket would drop it before the first renewal",
      ],
    },
  },
  {
    wrongResult:
      "A signal that a process sent itself after `stop` did not end it. These tests send it in place of a launcher's copy.",
    tests: {
      "701523bb": [
        "test/runtime/signals.test.ts: after notifyContext was stopped the copy of SIGINT that a launcher forwards is ignored",
        "test/runtime/signals.test.ts: after notifyContext was stopped the copy of SIGTERM that a launcher forwards is ignored",
      ],
    },
  },
  {
    wrongResult: "A simulation failed where the named imports of Node's modules cannot be updated.",
    tests: {
      "701523bb": [
        "test/workers/hosts/hosts.test.ts: a process that cannot open its standard output",
      ],
    },
  },
  {
    wrongResult:
      "An exploration refused a correct test whose module has a debounce or a sweeper, which it took for a cached clock. It cannot tell them apart, and warns of both.",
    tests: {
      "701523bb": ["explore", "exploreAll"].flatMap((name) =>
        ["interval", "chain", "refresh"].map(
          (timer) =>
            `test/testing/dropped-timers.test.ts: ${name} refuses a clock that a dropped ${timer} updates`,
        ),
      ),
    },
  },
  {
    wrongResult:
      "An error that was no cancellation, such as a failed last flush, was dropped if it came after the end of a group's block or the stop of a source.",
    tests: {
      f80b6e87: [
        "test/sync/errgroup-scope.test.ts: the block of an errgroup ends its goroutines if it has a goroutine that fails once it is cancelled",
        "test/interop/lost-errors.test.ts: what an errgroup throws once it is given up goes to the observers alone",
        "test/interop/lost-errors.test.ts: what a source throws once it is given up goes to the observers alone",
      ],
    },
  },
  {
    wrongResult:
      "A simulation that would have ended failed as a hang once its intervals had fired 250,000 times.",
    tests: {
      f80b6e87: [
        "test/testing/no-false-blame.test.ts: beside an interval a hang is reported long before maxSteps",
      ],
    },
  },
  {
    wrongResult: "A process ended with status 0 although it had printed an errgroup's lost error.",
    tests: {
      "98e291a": [
        "test/sync/lost-errors.test.ts: an errgroup that has failed is reported at the end of the process",
        "test/sync/lost-errors.test.ts: an errgroup that has failed is reported if the only wait for it was cancelled",
        "test/sync/lost-errors.test.ts: an errgroup that has failed is reported once when it is garbage-collected",
      ],
    },
  },
  {
    wrongResult:
      "A garbage collection ended a running server, for the error of one of its sources.",
    tests: {
      "98e291a": [
        "test/interop/lost-errors.test.ts: the unnoticed error of a source fails the process when the source is collected",
      ],
    },
  },
  {
    wrongResult:
      "An exploration lacked the order of a real run in which a callback calls the program.",
    tests: {
      "98e291a": [
        "test/testing/platform.test.ts: only the real order is explored for jobs and ticks",
      ],
    },
  },
];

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
