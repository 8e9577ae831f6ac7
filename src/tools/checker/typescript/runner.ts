/**
 * Runs a TypeScript program in the library's simulator.
 *
 * Invariant: a run depends only on the program and the seed, so `--seed` replays it exactly.
 */

import { afterFunc, go, PanicError, sleep } from "../../../index.ts";
import { monotonicNow } from "../../../runtime/time/clock.ts";
import {
  RealIOError,
  type SimulateOptions,
  SimulationError,
  StepLimitError,
  simulate,
  UnhandledRejectionError,
} from "../../../testing/index.ts";
import { excepthook, setExcepthook } from "../../../threading/index.ts";
import { Abandoned, type Cluster, type Listener, type Runner } from "../faults/harness.ts";
import { unknownNode, Violation } from "../properties/violation.ts";
import { checkMessage, newCluster, propose, readDisk } from "./contract.ts";
import type { Program } from "./program.ts";
import { WaitTracer } from "./waits.ts";

const MAX_STEPS = 3_000_000;

export interface RunnerOptions extends Pick<SimulateOptions, "leaks"> {
  /** Called whenever the checker pauses, which shows that virtual time moves. */
  readonly onProgress?: () => void;
}

export function runnerOf(
  program: Program,
  { leaks = "abandon", onProgress }: RunnerOptions = {},
): Runner {
  return {
    needsTracing: true,
    longestSilenceMs: 600_000,
    shorteningEvents: 80_000,
    async execute({ seed, isTracing }, script) {
      const guard = new Guard();
      using tracer = isTracing ? new WaitTracer(program) : undefined;
      const main = async () => {
        const exports = await program.load();
        await script({
          isVirtual: true,
          now: monotonicNow,
          after: (delayMs, fire) => afterFunc(delayMs, () => guard.run(fire)),
          sleep(durationMs) {
            onProgress?.();
            return sleep(durationMs);
          },
          go: (task) => go(task),
          newCluster: (size, listener) => connect(exports, size, listener, guard, tracer),
        });
      };
      // Without this hook, an error in a Thread would only be printed and end that thread.
      setExcepthook(({ excValue }) => guard.fail(excValue));
      await simulate(seed, main, { maxSteps: MAX_STEPS, leaks }).catch((error: unknown) => {
        const isWrapped = error instanceof PanicError || error instanceof UnhandledRejectionError;
        guard.errors.push(isWrapped ? error.cause : error);
      });
      setExcepthook(excepthook);
      if (guard.errors.length > 0) throw explain(program, guard.errors[0]);
    },
  };
}

/** Ends the run at the first error, even if the program catches it. */
class Guard {
  readonly errors: unknown[] = [];

  run(check: () => void): void {
    if (this.errors.length > 0) throw this.errors[0];
    try {
      check();
    } catch (error) {
      this.fail(error);
      throw error;
    }
  }

  fail(error: unknown): void {
    if (this.errors.length > 0) return;
    this.errors.push(error);
    afterFunc(0, () => {
      throw error;
    });
  }
}

function connect(
  exports: Record<string, unknown>,
  size: number,
  listener: Listener,
  guard: Guard,
  tracer: WaitTracer | undefined,
): Cluster {
  const seen = Array.from({ length: size }, (_, id) => ({
    id,
    term: 0,
    log: [{ term: 0, command: "" }],
  }));
  const observe = (id: number) =>
    guard.run(() => {
      const disk = seen[id];
      if (disk === undefined) throw unknownNode(id, size);
      const change = readDisk(cluster, disk);
      if (change !== undefined) listener.stored(change);
    });
  const cluster = newCluster(exports, size, (id, index, command) => {
    observe(id);
    guard.run(() => listener.applied(id, index, command));
  });
  cluster.network = (message) =>
    guard.run(() => {
      checkMessage(message);
      observe(message.from);
      listener.sent(message);
    });
  return {
    async start(id) {
      tracer?.enter("start", id);
      cluster.start(id);
      observe(id);
    },
    async stop(id) {
      tracer?.enter("stop", id);
      await cluster.stop(id);
      observe(id);
    },
    deliver(message) {
      tracer?.enter("deliver", message.to);
      cluster.deliver(message);
    },
    async propose(id, command) {
      tracer?.enter("propose", id);
      if (!(await propose(cluster, id, command))) return undefined;
      observe(id);
      return id;
    },
    async update(command) {
      tracer?.enter("update", null);
      const id = await cluster.update(command);
      observe(id);
      return id;
    },
    async inspect() {
      for (const id of seen.keys()) observe(id);
      return tracer?.list() ?? [];
    },
  };
}

function explain(program: Program, error: unknown): Error {
  if (error instanceof Abandoned) return error;
  if (error instanceof StepLimitError) {
    return new Violation(
      "Endless loop",
      `The run did not finish within ${MAX_STEPS} scheduler steps. Look for a timer that keeps firing immediately.`,
    );
  }
  if (error instanceof RealIOError) {
    return new Violation(
      "Invalid program",
      "It starts asynchronous I/O, which cannot finish in virtual time. Use console.log or synchronous file operations.",
    );
  }
  if (error instanceof SimulationError)
    return new Violation("Exception", error.message.split("\n")[0] ?? "");
  return program.explain(error);
}
