// The names that `npm run conformance` scores: Go's programs and tests for channels, sync, context and time, and the
// labs of MIT's Raft course, each with the folder of our tests. Names that do not apply have a reason.
//
// Invariants:
// - Each name is listed once, in `names` or in `notApplicable`.
// - The title of our test, or of a `describe` around it, is the name or has it before a colon. It may omit "Test".
//   If Go has no name for a behaviour, `titled` is the title of our test.

export interface Name {
  readonly name: string;
  readonly titled?: string;
}

/**
 * The runs that are scored separately: with each kind of goroutine, and with channels that threads share, either
 * with all goroutines on one thread ("shared") or on several ("threads").
 */
export type RunKind = "async" | "generator" | "mixture" | "shared" | "threads";

export interface Section {
  readonly title: string;
  /** The folder of the tests, relative to test/. */
  readonly folder: string;
  /** The kinds of run that each name requires. */
  readonly kinds: readonly RunKind[];
  readonly names: readonly Name[];
  /** The names that do not require some kind of run, with the reason. */
  readonly except?: Readonly<Partial<Record<RunKind, Readonly<Record<string, string>>>>>;
  /** Go's names from the same files that do not apply, with the reason. */
  readonly notApplicable: Readonly<Record<string, string>>;
}

function named(text: string): Name[] {
  return text
    .trim()
    .split(/\s+/)
    .map((name) => ({ name }));
}

const everyKind: readonly RunKind[] = ["async", "generator", "mixture"];
const noStack = "goroutines here have no stack that could be moved or shrunk";

/** Names of "Channels and select" that do not run with shared channels, with the reason. */
export const notOverSharedChan: Readonly<Record<string, string>> = {
  powser2: "it sends objects with methods, which do not survive the copy to another thread",
  chancap:
    "it tests the capacities of local channels; test/csp/parallel tests those of shared ones",
  TestChanSendInterface: "it expects the same object, but another thread gets a copy",
  chanlinear: "it tests the wait queues of 100,000 local channels",
  select2: "it measures the memory of local selects, in its own process",
  issue21576: "it tests the deadlock report, in its own process",
};

/** Names that run with shared channels, but not with goroutines on several threads, with the reason. */
export const notOnThreads: Readonly<Record<string, string>> = {
  goroutines: "it counts the goroutines of its own thread",
  select3: "it passes functions to its goroutines",
  TestPseudoRandomSend: "its goroutines share an array and a local mutex",
};

export const sections: readonly Section[] = [
  {
    title: "Channels and select (test/chan, runtime/chan_test)",
    folder: "conformance",
    kinds: [...everyKind, "shared", "threads"],
    except: {
      shared: notOverSharedChan,
      threads: { ...notOverSharedChan, ...notOnThreads },
    },
    names: named(`
      doubleselect fifo goroutines nonblock powser1 powser2 select select2 select3 select4 select5
      select6 select7 select8 sendstmt sieve1 sieve2 zerosize closedchan chancap chanlinear TestChan
      TestNonblockRecvRace TestNonblockSelectRace TestNonblockSelectRace2 TestSelfSelect
      TestSelectStress TestSelectFairness TestPseudoRandomSend TestMultiConsumer
      TestSelectDuplicateChannel TestChanSendInterface issue21576
    `),
    notApplicable: {
      TestShrinkStackDuringBlockedSend: noStack,
      TestNoShrinkStackWhileParking: noStack,
      TestSelectStackAdjust: noStack,
    },
  },
  {
    title: "Channels and select (programs that must not compile)",
    folder: "conformance",
    kinds: [],
    names: named("perm"),
    notApplicable: {},
  },
  {
    title: "sync",
    folder: "csp/sync",
    kinds: everyKind,
    names: [
      ...named(`
        TestWaitGroup TestWaitGroupRace TestWaitGroupAlign TestMutex TestMutexFairness
        TestParallelReaders TestRWMutex TestRLocker TestOnce TestOncePanic TestCondSignal
        TestCondSignalGenerations TestCondBroadcast TestCondSignalStealing TestRace
      `),
      { name: "WaitGroup: Add during Wait", titled: "allows add while goroutines wait" },
      {
        name: "WaitGroup: reuse",
        titled: "throws if it is reused before a wait has returned",
      },
      { name: "WaitGroup.Go", titled: "go starts a goroutine and subtracts one when it returns" },
      {
        name: "RWMutex: a waiting writer holds back new readers",
        titled: "a waiting writer blocks new readers, which run before the next writer",
      },
    ],
    notApplicable: {
      TestSemaphore:
        "it tests the Go runtime's internal semaphore, which this package does not have",
      TestCondCopy: "an assignment does not copy a class instance",
    },
  },
  {
    title: "sync (misuse and plain functions)",
    folder: "csp/sync",
    kinds: [],
    names: named(`
      TestWaitGroupMisuse TestMutexMisuse TestOnceFunc TestOnceValue TestOnceValues
      TestOnceFuncPanicNil TestOnceFuncGoexit TestOnceFuncPanicTraceback TestOnceXGC
    `),
    notApplicable: {},
  },
  {
    title: "errgroup",
    folder: "csp/sync",
    kinds: everyKind,
    names: [
      ...named("TestZeroGroup TestWithContext TestCancelCause TestTryGo TestGoLimit"),
      {
        name: "a panic in a member",
        titled: "a member that throws sets the group's error and frees its slot",
      },
    ],
    notApplicable: {},
  },
  {
    title: "semaphore",
    folder: "csp/sync",
    kinds: everyKind,
    names: named(`
      TestWeighted TestWeightedTryAcquire TestWeightedAcquire TestWeightedDoesntBlockIfTooBig
      TestLargeAcquireDoesntStarve TestAllocCancelDoesntStarve TestWeightedAcquireCanceled
    `),
    notApplicable: {},
  },
  {
    title: "semaphore (misuse)",
    folder: "csp/sync",
    kinds: [],
    names: named("TestWeightedPanic"),
    notApplicable: {},
  },
  {
    title: "singleflight",
    folder: "csp/sync",
    kinds: everyKind,
    names: named(`
      TestDo TestDoErr TestDoDupSuppress TestForget TestForgetUnshared TestDoChan TestPanicDo
      TestGoexitDo TestPanicDoChan TestPanicDoSharedByDoChan
    `),
    notApplicable: {
      TestPanicErrorUnwrap: "callers get the thrown error itself, not a wrapper",
    },
  },
  {
    title: "context (with goroutines)",
    folder: "csp/context",
    kinds: ["async", "generator"],
    names: named(`
      TestDeadline TestTimeout TestCanceledTimeout TestSimultaneousCancels
      TestInterlockedCancels TestLayersCancel TestLayersTimeout TestCauseRace TestAfterFunc
      TestCustomContextAfterFunc TestCustomContextGoroutines TestWithDeadlineCause
      TestWithTimeoutCause
    `),
    notApplicable: {},
  },
  {
    title: "context",
    folder: "csp/context",
    kinds: [],
    names: named(`
      TestBackground TestTODO TestWithCancel TestParentFinishesChild TestChildFinishesFirst
      TestValues TestCancelRemoves TestWithCancelCanceledParent TestWithValueChecksKey
      TestInvalidDerivedFail TestDeadlineExceededSupportsTimeout TestCause TestWithoutCancel
    `),
    notApplicable: { TestAllocs: "it counts allocations of Go's implementation" },
  },
  {
    title: "time (with goroutines)",
    folder: "csp/time",
    kinds: ["async", "generator"],
    names: named(`
      TestSleep TestAfterFunc TestAfterStress TestAfter TestAfterTick TestAfterStop
      TestAfterQueuing TestTimerStopStress TestSleepZeroDeadlock TestReset TestOverflowSleep
      TestZeroTimer TestTimerModifiedEarlier TestAdjustTimers TestTicker TestTeardown TestTick
      TestTickerResetLtZeroDuration
    `),
    notApplicable: {
      TestIssue5745: "it stops a nil Timer, which is a TypeError in JavaScript",
      TestOverflowPeriodRuntimeTimer: "it tests an internal timer of Go whose clock overflows",
      TestZeroTimerResetPanics: "only newTimer and afterFunc can create a Timer",
      TestZeroTimerStopPanics: "only newTimer and afterFunc can create a Timer",
      TestTickerStopWithDirectInitialization: "only newTicker can create a Ticker",
    },
  },
  {
    title: "time",
    folder: "csp/time",
    kinds: [],
    names: named("TestNewTickerLtZeroDuration"),
    notApplicable: {},
  },
  {
    title: "Raft (MIT 6.5840, labs 3A to 3D), in both implementations",
    folder: "raft/mit",
    kinds: [],
    names: named(`
      InitialElection ReElection ManyElections
      BasicAgree RPCBytes FollowerFailure LeaderFailure FailAgree FailNoAgree ConcurrentStarts Rejoin
      Backup Count
      Persist1 Persist2 Persist3 Figure8 UnreliableAgree Figure8Unreliable ReliableChurn
      UnreliableChurn
      SnapshotBasic SnapshotInstall SnapshotInstallUnreliable SnapshotInstallCrash
      SnapshotInstallUnCrash SnapshotAllCrash SnapshotInit
    `),
    notApplicable: {},
  },
];
