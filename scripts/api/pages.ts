// The reference pages of the manual, and the parts of them that do not come from doc comments. topics.json orders their exports.

import type topics from "./topics.json";

export type EntryPoint = keyof typeof topics;

export interface ReferencePage {
  /** Its name in `docs`, without the extension. */
  readonly name: string;
  readonly title: string;
  /** The first is the one that the page is about. */
  readonly entryPoints: readonly EntryPoint[];
  readonly opening: string;
}

/** The core page comes first, since the others link to its types. */
export const REFERENCE_PAGES: readonly ReferencePage[] = [
  {
    name: "api",
    title: "Core API",
    entryPoints: ["goroutine-kit"],
    opening: `\`goroutine-kit\` exports goroutines, channels, \`select\`, contexts, timers and locks. [The tutorial](tutorial.md) introduces the
main parts. There are also references for [pipelines](api-pipeline.md), [worker threads](api-parallel.md),
[Python-style threads](api-threading.md) and [testing](api-testing.md).`,
  },
  {
    name: "api-pipeline",
    title: "Pipeline API",
    entryPoints: ["goroutine-kit/pipeline"],
    opening: `\`goroutine-kit/pipeline\` maps, merges and batches the values of iterables and channels, and has retries and rate limits.
For an introduction, see [the guide to pipelines](pipelines.md).`,
  },
  {
    name: "api-parallel",
    title: "Parallel API",
    entryPoints: ["goroutine-kit/parallel", "goroutine-kit/worker"],
    opening: `\`goroutine-kit/parallel\` runs goroutines on worker threads, and has channels and locks that the threads share.
For an introduction, see the guides to [worker threads](worker-threads.md) and [shared objects](shared-objects.md).`,
  },
  {
    name: "api-threading",
    title: "Threading API",
    entryPoints: ["goroutine-kit/threading", "goroutine-kit/threading/os"],
    opening: `\`goroutine-kit/threading\` has Python's \`threading\`, \`queue\` and \`concurrent.futures\`, with promises where Python blocks.
Its threads take turns on one event loop, while [OS threads](#os-threads) run in parallel. For an introduction, see
[the guide for Python programmers](python-to-typescript.md).`,
  },
  {
    name: "api-testing",
    title: "Testing API",
    entryPoints: ["goroutine-kit/testing"],
    opening: `\`goroutine-kit/testing\` runs a program under many schedules in virtual time, and finds leaked goroutines.
For an introduction, see [the guide to testing with seeds](testing-with-seeds.md).`,
  },
];

/** The types that appear in signatures, but are not exported. Each page lists those that it uses. */
export const UNEXPORTED_TYPES: Readonly<Record<string, string>> = {
  Acquirable: "A `Semaphore`, or one that worker threads share.",
  AnyEvent: "The event of any case.",
  GoroutineFunction: "A plain, async or generator function that `go` can start.",
  Lockable: "A `Mutex`, an `RWMutex` or its `rLocker()`, or a lock that worker threads share.",
  Locked: "A plain, async or generator function that returns the given type.",
  Named: "A thread, of which you can read the `name`.",
  Nil: "`null` or `undefined`, which stand for Go's nil channel.",
  NumericEvent: "The event of a case whose key is a number.",
  SelectCase: "The result of `recv` or `send`, or nil.",
  SharedReceived: "`{ value, ok }`, where `ok` is false once the channel is closed and drained.",
  Steps: "The generator of a goroutine that returns the given type.",
  Uninferred:
    "The given type, which the compiler takes from the channel rather than from the value.",
  ValueOf: "The type of the values of a source.",
};
