/** The rows of the weight suite, each with the source of its programs. */

import type { Publication, RowRecord } from "../../harness/record.ts";
import { count } from "../../harness/size.ts";
import {
  bundleOf,
  downloadOf,
  firstCall,
  loading,
  MIXED_SIZES,
  OURS,
  type Sample,
  smallFiles,
  type Work,
  wholeTool,
} from "./programs.ts";

export interface WeightRow extends RowRecord {
  readonly name: string;
  readonly title: string;
  /** Milliseconds, or gzipped bytes, which are the same in every sample. Less is better. */
  readonly unit: "ms" | "bytes";
  /** Set if its time is CPU time. */
  readonly clock?: "processor";
  /** The rough duration of a round, if it is much longer than starting each program. */
  readonly roundMs?: number;
  /** The size of ours above which `npm run test:package` fails. */
  readonly maxBytes?: number;
  /** By package, ours first. */
  readonly programs: Readonly<Record<string, Sample>>;
  /** The titles of further programs, which use one of those packages in another way. */
  readonly variants?: Readonly<Record<string, string>>;
}

const IN_COSTS: Publication = { rounds: 4, tables: { costs: {} } };
const inTools = (label: string): Publication => ({ rounds: 4, tables: { tools: { label } } });

/** Our tool, in which `run` may use the parallel function `job`. */
function ourTool(work: Work, operator: string, run: string): Sample {
  return wholeTool(
    work,
    `import { GOMAXPROCS } from "goroutine-kit/parallel";
    import { ${operator} } from "goroutine-kit/pipeline";
    import { job } from "./hash.mjs";
    GOMAXPROCS(2);`,
    run,
    `import { parallel } from "goroutine-kit/parallel";
    export const job = parallel(import.meta.url, function job(item, ctx) { return ctx.err() ?? digest(item); });`,
  );
}

const WITH_PISCINA = `import pMap from "p-map";
  import { Piscina } from "piscina";
  const filename = new URL("hash.mjs", import.meta.url).href;
  const pool = new Piscina({ filename, minThreads: 2, maxThreads: 2, concurrentTasksPerWorker: 16 });`;

/** p-map over a piscina that has no signals. */
const piscinaTool = (work: Work): Sample =>
  wholeTool(
    work,
    WITH_PISCINA,
    "pMap(items, (item) => pool.run(item), { concurrency: 32 })",
    "export default digest;",
  );

/** A tool whose `map` calls a worker for each file. */
function tool(name: string, jobs: number): WeightRow {
  const work = smallFiles(jobs);
  return {
    name,
    title: `whole tool that hashes ${count(jobs)} small files on 2 workers`,
    unit: "ms",
    clock: "processor",
    roundMs: 1_000 + jobs / 10,
    programs: {
      [OURS]: ourTool(work, "map", "map(items, (item, ctx) => job(item, ctx), { limit: 32 })"),
      piscina: piscinaTool(work),
    },
  };
}

const CHUNKED = { "piscina-chunks": "piscina with hand-made chunks" };

/** `mapParallel`, which makes its own chunks, beside piscina without chunks and with chunks of 128 items. */
function chunkedPrograms(work: Work): Pick<WeightRow, "programs" | "variants"> {
  return {
    variants: CHUNKED,
    programs: {
      [OURS]: ourTool(work, "mapParallel", "mapParallel(items, job)"),
      piscina: piscinaTool(work),
      "piscina-chunks": wholeTool(
        work,
        `${WITH_PISCINA}
        function* chunksOf(all) { for (let at = 0; at < all.length; at += 128) yield all.slice(at, at + 128); }`,
        "pMap(chunksOf(items), (chunk) => pool.run(chunk), { concurrency: 4 }).then((chunks) => chunks.flat())",
        "export default (chunk) => chunk.map(digest);",
      ),
    },
  };
}

function chunkedTool(name: string, jobs: number): WeightRow {
  const row = tool(name, jobs);
  return { ...row, title: `${row.title}, with mapParallel`, ...chunkedPrograms(smallFiles(jobs)) };
}

export const WEIGHT_ROWS: readonly WeightRow[] = [
  {
    name: "import",
    title: "loading with import",
    unit: "ms",
    published: IN_COSTS,
    programs: loading("import.mjs", (name) => `await import("${name}");`),
  },
  {
    name: "require",
    title: "loading with require",
    unit: "ms",
    published: { rounds: 4 },
    programs: loading("require.cjs", (name) => `require("${name}");`),
  },
  {
    name: "first-call",
    title: "first call to a worker thread",
    unit: "ms",
    published: IN_COSTS,
    programs: {
      [OURS]: firstCall(
        `import { next } from "./task.mjs";`,
        "next(1)",
        `import { parallel } from "goroutine-kit/parallel";
        export const next = parallel(import.meta.url, function next(n) { return n + 1; });`,
      ),
      piscina: firstCall(
        `import { Piscina } from "piscina";
        const filename = new URL("task.mjs", import.meta.url).href;`,
        "new Piscina({ filename, minThreads: 1, maxThreads: 1, recordTiming: false }).run(1)",
        "export default (n) => n + 1;",
      ),
    },
  },
  {
    ...chunkedTool("map-parallel", 40_000),
    published: {
      ...inTools("40,000 with `mapParallel`"),
      readme: {
        at: 4,
        label: "Whole tool with 40,000 small jobs in `mapParallel`",
        short: "Tool on workers",
        task: "small jobs on workers",
        ours: OURS,
        rivals: { piscina: "piscina", ...CHUNKED },
      },
    },
  },
  { ...chunkedTool("short-map-parallel", 4_000), published: inTools("4,000 with `mapParallel`") },
  {
    name: "skewed",
    title: "whole tool that hashes 600 inputs of mixed sizes on 2 workers, with mapParallel",
    unit: "ms",
    roundMs: 16_000,
    published: inTools("600 of mixed sizes with `mapParallel`"),
    ...chunkedPrograms(MIXED_SIZES),
  },
  { ...tool("tool", 40_000), published: inTools("40,000 with `map`") },
  // Its difference from the row above is the cost of the jobs alone.
  { ...tool("short-tool", 4_000), published: { rounds: 4 } },
  {
    name: "bundle-select",
    title: "bundle of channels and select",
    unit: "bytes",
    maxBytes: 11_450,
    published: {
      ...IN_COSTS,
      readme: {
        label: "Gzipped bundle of channels and select, without `go`",
        short: "Gzipped bundle",
        task: "bundle size",
        ours: OURS,
        rivals: { "ts-chan": "ts-chan" },
      },
    },
    programs: {
      [OURS]: bundleOf(`import { chan, recv, select } from "goroutine-kit";
        const a = chan(), b = chan();
        a.send(2);
        select({ a: recv(a), b: recv(b) }).then((event) => console.log(event.value));`),
      "ts-chan": bundleOf(`import { Chan, Select, recv } from "ts-chan";
        const a = new Chan(), b = new Chan();
        a.send(2);
        const select = new Select([recv(a), recv(b)]);
        select.wait().then((i) => console.log(select.recv(select.cases[i]).value));`),
    },
  },
  {
    name: "bundle-go",
    title: "bundle of a goroutine, channels and select",
    unit: "bytes",
    maxBytes: 16_600,
    published: IN_COSTS,
    programs: {
      [OURS]: bundleOf(`import { chan, go, recv, select } from "goroutine-kit";
        const a = chan(), b = chan();
        go(() => a.send(2));
        select({ a: recv(a), b: recv(b) }).then((event) => console.log(event.value));`),
      // ts-chan has no goroutines, so its users call an async function.
      "ts-chan": bundleOf(`import { Chan, Select, recv } from "ts-chan";
        const a = new Chan(), b = new Chan();
        (async () => a.send(2))();
        const select = new Select([recv(a), recv(b)]);
        select.wait().then((i) => console.log(select.recv(select.cases[i]).value));`),
    },
  },
  {
    name: "bundle-generators",
    title: "bundle of two generators and a channel",
    unit: "bytes",
    maxBytes: 15_100,
    published: IN_COSTS,
    programs: {
      [OURS]: bundleOf(`import { chan, go } from "goroutine-kit";
        import { recv, send } from "goroutine-kit/gen";
        const a = chan(1);
        go(function* () { yield* send(a, 2); });
        go(function* () { console.log(yield* recv(a)); });`),
      effection: bundleOf(`import { createQueue, run, spawn } from "effection";
        const a = createQueue();
        run(function* () {
          yield* spawn(function* () { a.add(2); });
          console.log((yield* a.next()).value);
        });`),
    },
  },
  {
    name: "bundle-mutex",
    title: "bundle of a mutex",
    unit: "bytes",
    maxBytes: 7_000,
    published: { rounds: 4 },
    programs: {
      [OURS]: bundleOf(`import { Mutex } from "goroutine-kit";
        const mutex = new Mutex();
        mutex.lock().then(() => { console.log(2); mutex.unlock(); });`),
      "p-limit": bundleOf(`import pLimit from "p-limit"; pLimit(1)(() => console.log(2));`),
    },
  },
  {
    name: "bundle-limit",
    title: "bundle of a concurrency limit",
    unit: "bytes",
    maxBytes: 13_650,
    published: IN_COSTS,
    programs: {
      [OURS]: bundleOf(`import { Semaphore, withLock } from "goroutine-kit";
        withLock(new Semaphore(8), () => console.log(2));`),
      "p-limit": bundleOf(`import pLimit from "p-limit"; pLimit(8)(() => console.log(2));`),
    },
  },
  {
    name: "bundle-map",
    title: "bundle of a map with a limit",
    unit: "bytes",
    maxBytes: 28_700,
    published: { rounds: 4, tables: { costs: { without: "p-limit" } } },
    programs: {
      [OURS]: bundleOf(`import { map } from "goroutine-kit/pipeline";
        map([1], async (n) => n + 1, { limit: 2 }).then(([n]) => console.log(n));`),
      "p-map": bundleOf(`import pMap from "p-map";
        pMap([1], async (n) => n + 1, { concurrency: 2 }).then(([n]) => console.log(n));`),
      "p-limit": bundleOf(`import pLimit from "p-limit";
        const limit = pLimit(2);
        Promise.all([1].map((n) => limit(async () => n + 1))).then(([n]) => console.log(n));`),
    },
  },
  {
    name: "download-worker",
    title: "download of a page with a worker",
    unit: "bytes",
    maxBytes: 101_500,
    published: IN_COSTS,
    programs: {
      [OURS]: downloadOf({
        "page.js": `import { workersFrom } from "goroutine-kit/worker";
          import { next } from "./jobs.js";
          workersFrom(({ name }) => new Worker(new URL("./worker.js", import.meta.url), { type: "module", name }));
          console.log(await next(1));`,
        "worker.js": `import { serve } from "goroutine-kit/worker";
          serve(() => import("./jobs.js"));`,
        "jobs.js": `import { parallel } from "goroutine-kit/parallel";
          export const next = parallel("#next", (n) => n + 1);`,
      }),
      comlink: downloadOf({
        "page.js": `import { wrap } from "comlink";
          const next = wrap(new Worker(new URL("./worker.js", import.meta.url), { type: "module" }));
          console.log(await next(1));`,
        "worker.js": `import { expose } from "comlink";
          expose((n) => n + 1);`,
      }),
    },
  },
];

/** The other packages that the rows load. */
export const RIVALS: readonly string[] = [
  ...new Set(
    WEIGHT_ROWS.flatMap(({ programs, variants = {} }) =>
      Object.keys(programs).filter((name) => !(name in variants)),
    ),
  ),
].filter((name) => name !== OURS);
