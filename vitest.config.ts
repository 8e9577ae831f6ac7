// The test projects. Vitest runs them in alphabetical order:
// - "examples" runs the examples in each of their languages.
// - "isolated" is the default: each file has its own process.
// - "loners" has single files of the other folders, which can neither share a process nor run compiled sources.
// - "seeds" runs many seeds of the simulator, in files named .seeds.test.ts, and takes longer.
// - "stores" is like "unisolated", for the Raft's store and transports.
// - "threads" starts worker threads.
// - "unisolated" has the tests that depend on no global state, so their files can share a process and its modules.
// "seeds", "stores", "threads", and in `npm test` also "isolated", run compiled sources, which load and run faster. Tests
// can import the package by its name, as the examples do.

import { availableParallelism } from "node:os";
import { fileURLToPath } from "node:url";
import { defineConfig } from "vitest/config";
import manifest from "./package.json" with { type: "json" };
import { importCompiled } from "./test/compiled.ts";
import { leftOut } from "./test/selection.ts";

/** The source of each entry point of the package. */
const sources = Object.entries(manifest.exports).flatMap(([subpath, target]) =>
  typeof target === "string"
    ? []
    : [
        {
          find: new RegExp(`^goroutine-kit${subpath.slice(1)}$`),
          replacement: fileURLToPath(
            new URL(
              target.node.replace("./dist/", "./src/").replace(/\.js$/, ".ts"),
              import.meta.url,
            ),
          ),
        },
      ],
);

const threads = "test/{parallel,threading/os,workers}/**/*.test.ts";
const unisolated = [
  "test/{bench,csp,measure,metrics,pipeline,repository,site,sync,time}/**/*.test.ts",
  "test/raft/{node,rules,simulation,storage}/**/*.test.ts",
  "test/threading/*.test.ts",
];
const stores = "test/raft/{kv,transport}/**/*.test.ts";
/** Files that need a process of their own, and sources that vitest transforms: they mock modules, change globals or measure. */
const loners = [
  "test/csp/{bad-input,errors-at-exit,event-loop,thrown-values}.test.ts",
  "test/raft/kv/{overload,real-clients.long,time-slices}.test.ts",
  "test/raft/storage/{new-directory,platforms,slow-locker}.test.ts",
  "test/runtime/{growth,misplaced,request-timers}.test.ts",
  "test/testing/dropped-timers.test.ts",
  "test/threading/{future-memory,identity}.test.ts",
  "test/time/{fake-timers,sleep,system-clock}.test.ts",
];
const seeds = "test/{**/*.seeds,conformance/channels}.test.ts";
/** Compiles the code that tests run in other processes and threads. */
const globalSetup = ["test/compiled.ts"];
/** Coverage is only measured in sources that vitest has transformed. */
const plugins = process.argv.includes("--coverage") ? [] : [importCompiled];
/** For stack traces of compiled code. */
const execArgv = ["--enable-source-maps"];

// Node parses these certificates at every start, which can triple its time. The tests start hundreds of processes, and
// connect to no other machine.
delete process.env["NODE_EXTRA_CA_CERTS"];

export default defineConfig(({ mode }) => ({
  resolve: { alias: sources },
  test: {
    // Some tests wait, for which one more worker than cores is useful. The long ones share the cores with other stages.
    maxWorkers: availableParallelism() + (mode === "long" ? 0 : 1),
    // Some suites first build the site or the package, perhaps on a busy machine.
    hookTimeout: 120_000,
    coverage: { provider: "v8", include: ["src/**/*.ts"], reporter: ["text-summary", "html"] },
    testTimeout: mode === "long" ? 160_000 : 60_000,
    // The progress has a line for each file, and for each test that takes longer than this.
    slowTestThreshold: 20_000,
    projects: [
      {
        test: {
          name: "unisolated",
          include: unisolated,
          exclude: [seeds, ...loners],
          isolate: false,
          globalSetup,
        },
      },
      {
        // Many long tests need the sources' own paths.
        plugins: mode === "quick" ? plugins : [],
        test: {
          name: "isolated",
          include: ["test/**/*.test.ts"],
          exclude: ["test/examples/**", ...unisolated, ...loners, stores, threads, seeds],
          execArgv: mode === "quick" ? execArgv : [],
          globalSetup,
        },
      },
      { test: { name: "loners", include: loners, globalSetup } },
      {
        plugins,
        test: {
          name: "stores",
          include: [stores],
          exclude: [seeds, ...loners],
          isolate: false,
          execArgv,
          globalSetup,
        },
      },
      {
        plugins,
        test: { name: "threads", include: [threads], exclude: [seeds], execArgv, globalSetup },
      },
      { test: { name: "examples", include: ["test/examples/**/*.test.ts"], exclude: [seeds] } },
      {
        plugins,
        test: {
          name: "seeds",
          include: [seeds],
          execArgv,
          globalSetup,
          testTimeout: 300_000,
        },
      },
    ].map((project) => ({
      ...project,
      extends: true as const,
      test: { ...project.test, exclude: [...(project.test.exclude ?? []), ...leftOut(mode)] },
    })),
  },
}));
