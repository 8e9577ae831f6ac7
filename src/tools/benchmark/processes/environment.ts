/**
 * The environment variables of measured programs. Our diagnostics and code coverage are switched off, since they slow
 * some programs far more than others. Other variables stay in force, and a run names those that can change its figures.
 *
 * Invariant: a run records only names from the lists below, and never a value, since people share their runs.
 */

import { goEnvironment } from "../../go.ts";
import type { Command } from "./cores.ts";
import { PROFILE_TO } from "./slice.ts";

const SWITCHED_OFF = [
  "GOROUTINE_KIT_TRACE",
  PROFILE_TO,
  "NODE_V8_COVERAGE",
  // Python's coverage and pytest-cov
  "COVERAGE_PROCESS_START",
  "COVERAGE_PROCESS_CONFIG",
  "COV_CORE_SOURCE",
  // Node would parse these certificates at every start, and no measured process uses TLS.
  "NODE_EXTRA_CA_CERTS",
];

/** Returns the environment of a measured process that has these variables of its own. */
export function measuredEnvironment(own: Command["env"] = {}): NodeJS.ProcessEnv {
  // Node would pass NODE_V8_COVERAGE on if its key were missing.
  const off = Object.fromEntries(SWITCHED_OFF.map((name) => [name, undefined]));
  return { ...process.env, ...off, ...own };
}

// biome-ignore format: related names on one line
const SPEED_VARIABLES = {
  all: ["LD_PRELOAD", "DYLD_INSERT_LIBRARIES", "GLIBC_TUNABLES", "MALLOC_ARENA_MAX"],
  node: ["NODE_OPTIONS", "NODE_COMPILE_CACHE", "NODE_DEBUG", "NODE_DEBUG_NATIVE", "UV_THREADPOOL_SIZE", "UV_USE_IO_URING"],
  goBuild: ["GOFLAGS", "GOEXPERIMENT", "GOAMD64", "GOARM64"],
  go: ["GOGC", "GOMEMLIMIT", "GODEBUG"],
  python: [
    "PYTHONOPTIMIZE", "PYTHONDEVMODE", "PYTHONASYNCIODEBUG", "PYTHONMALLOC", "PYTHONTRACEMALLOC",
    "PYTHON_JIT", "PYTHON_TLBC", "PYTHONPERFSUPPORT", "PYTHON_PERF_JIT_SUPPORT",
  ],
};

/** Returns the variables that are set and can change the speed of a run, whose languages `versions` names. */
export function speedVariables(versions: Readonly<Record<string, string>>): readonly string[] {
  const { all, node, goBuild, go, python } = SPEED_VARIABLES;
  const setIn = (environment: NodeJS.ProcessEnv, names: readonly string[]): readonly string[] =>
    names.filter((name) => environment[name]);
  const hasPython = "Python" in versions || "free-threaded Python" in versions;
  return [
    ...setIn(process.env, [...all, ...node]),
    ...("Go" in versions ? [...setIn(goEnvironment(), goBuild), ...setIn(process.env, go)] : []),
    ...(hasPython ? setIn(process.env, python) : []),
  ];
}
