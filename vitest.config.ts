// The test projects. Vitest runs them in alphabetical order:
// - "examples" runs the examples in each of their languages.
// - "isolated" is the default: each file has its own process.
// - "loners" has single files of the other folders, which can neither share a process nor run compiled sources.
// - "seeds" runs many seeds of the simulator, in files named .seeds.test.ts, and takes longer.
// - "shared" has the library's tests that depend on no global state, so their files share a process and its modules.
//   A test that counts goroutines outside a simulation does not belong here, since other files leave some parked.
// - "shared-workers" does the same for tests that can also share the pool of worker threads.
// - "simulations" does the same for the simulator's tests, which replace the platform's timers.
// - "stores" does the same for Raft.
// - "threads" has the other tests that start worker threads.
// - "unisolated" shares a process too, for the project's tools, which need the sources' own paths.
// Projects with `plugins` run compiled sources, which load and run faster. Tests can import the package by its name, as
// the examples do.

import { availableParallelism } from "node:os";
import { fileURLToPath } from "node:url";
import { configDefaults, defineConfig } from "vitest/config";
import manifest from "./package.json" with { type: "json" };
import { compiledSources, importCompiled } from "./test/compiled.ts";
import { isLongPart, leftOut, SLOW_TAGS } from "./test/selection.ts";

/** The source of each entry point of the package. */
const sources = Object.entries(manifest.exports).flatMap(([subpath, target]) =>
  typeof target === "string"
    ? []
    : [
        {
          find: new RegExp(`^goroutine-kit${subpath.slice(1)}$`),
          replacement: fileURLToPath(
            new URL(
              target.default.replace("./dist/modules/", "./src/").replace(/\.js$/, ".ts"),
              import.meta.url,
            ),
          ),
        },
      ],
);

const threads = "test/{csp/parallel,threading/os,workers}/**/*.test.ts";
const unisolated = ["test/{bench,repository,site,tools/benchmark,tools/metrics}/**/*.test.ts"];
/** The projects whose files share a process and run compiled sources. */
const sharing = {
  shared: [
    "test/csp/*.test.ts",
    "test/csp/{pipeline,sync,time}/**/*.test.ts",
    "test/threading/*.test.ts",
    "test/csp/context/{after-func,cancel,cause,context,deadline,errors,everywhere,operations,scopes,signal,without-cancel}.test.ts",
    "test/csp/interop/{lost-errors,ts-chan}.test.ts",
    "test/runtime/{cancel,cancel-errors,fake-globals,fifo,signals}.test.ts",
  ],
  "shared-workers": [
    "test/csp/parallel/{batches,crossable,errors,laws,mixed-select,one-cancellation,shared-chan}.test.ts",
    "test/threading/os/shared-*.test.ts",
    "test/workers/{adaptive-spin,damaged-values,heap,large-values,platform,shared-channel,wire}.test.ts",
  ],
  simulations: [
    "test/testing/{complete,deadlines,explain,explore,explore-all,laws,schedule,simulate,timers-race,transcript}.test.ts",
  ],
  stores: [
    "test/extras/kv/**/*.test.ts",
    "test/raft/{node,rules,simulation,storage,transport}/**/*.test.ts",
    "test/raft/*.test.ts",
  ],
};
const sharers = Object.values(sharing).flat();
/** Files that need a process of their own, and sources that vitest transforms: they mock modules, change globals or measure. */
const loners = [
  "test/bench/{bench,headlines,toolchains}.test.ts",
  "test/csp/{bad-input,errors-at-exit,event-loop,thrown-values}.test.ts",
  "test/extras/kv/{overload,real-clients.long,time-slices}.test.ts",
  "test/raft/node/{equal-work,setup-mistakes}.test.ts",
  "test/raft/storage/{new-directory,platforms,slow-locker}.test.ts",
  "test/runtime/{growth,misplaced,request-timers}.test.ts",
  "test/testing/dropped-timers.test.ts",
  "test/threading/{future-memory,identity}.test.ts",
  "test/csp/time/{fake-timers,sleep,system-clock}.test.ts",
];
const seeds = "test/{**/*.seeds,conformance/channels}.test.ts";
/** Coverage is only measured in sources that vitest has transformed. */
const plugins = process.argv.includes("--coverage") ? [] : [importCompiled];
const COMPILED_PARTS = ["quick", ...SLOW_TAGS.map(({ name }) => name)];
/** For stack traces of compiled code. */
const execArgv = ["--enable-source-maps"];

// Node parses these certificates at every start, which can triple its time. The tests start hundreds of processes, and
// connect to no other machine.
delete process.env["NODE_EXTRA_CA_CERTS"];

export default defineConfig(({ mode }) => ({
  resolve: { alias: sources },
  test: {
    // Some tests wait, for which one more worker than cores is useful. The long ones share the cores with other stages.
    maxWorkers: availableParallelism() + (isLongPart(mode) ? 0 : 1),
    // Some suites first build the site or the package, perhaps on a busy machine.
    hookTimeout: 120_000,
    coverage: { provider: "v8", include: ["src/**/*.ts"], reporter: ["text-summary", "html"] },
    // The progress has a line for each file, and for each test that takes longer than this.
    slowTestThreshold: 20_000,
    globalSetup: ["test/compiled.ts"],
    tags: [...SLOW_TAGS],
    forceRerunTriggers: [...configDefaults.forceRerunTriggers, ...compiledSources],
    projects: [
      {
        test: {
          name: "unisolated",
          include: unisolated,
          exclude: [seeds, ...loners],
          isolate: false,
        },
      },
      {
        // Many long tests need the sources' own paths.
        plugins: COMPILED_PARTS.includes(mode) ? plugins : [],
        test: {
          name: "isolated",
          include: ["test/**/*.test.ts"],
          exclude: ["test/examples/**", ...unisolated, ...loners, ...sharers, threads, seeds],
          execArgv: COMPILED_PARTS.includes(mode) ? execArgv : [],
        },
      },
      { test: { name: "loners", include: loners } },
      ...Object.entries(sharing).map(([name, include]) => ({
        plugins,
        test: { name, include, exclude: [seeds, ...loners], isolate: false, execArgv },
      })),
      {
        plugins,
        test: { name: "threads", include: [threads], exclude: [seeds, ...sharers], execArgv },
      },
      { test: { name: "examples", include: ["test/examples/**/*.test.ts"], exclude: [seeds] } },
      {
        plugins,
        test: {
          name: "seeds",
          include: [seeds],
          execArgv,
          testTimeout: 300_000,
        },
      },
    ].map((project) => ({
      ...project,
      extends: true as const,
      test: {
        // Set here, because a project that extends this file reads it again without the mode.
        testTimeout: isLongPart(mode) ? 160_000 : 60_000,
        ...project.test,
        exclude: [...(project.test.exclude ?? []), ...leftOut(mode)],
      },
    })),
  },
}));
