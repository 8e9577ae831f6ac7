/** The reference pages of the manual, with their openings. scripts/api writes the rest from the doc comments. */

interface Page {
  /** Its name in `docs`, without the extension. */
  readonly name: string;
  readonly title: string;
  /** The first is the one that the page is about. */
  readonly entryPoints: readonly string[];
  readonly opening: string;
}

/** The core page comes first, since the others link to its types. */
export const REFERENCE_PAGES = [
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
For an introduction, see the guide to [worker threads](worker-threads.md).`,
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
] as const satisfies readonly Page[];

export type ReferencePage = (typeof REFERENCE_PAGES)[number];
export type EntryPoint = ReferencePage["entryPoints"][number];
