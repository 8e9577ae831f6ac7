// Pauses before a lock expose a Go node that checks, unlocks and then acts, and do no harm to a correct one.

import { expect, it } from "vitest";
import { pausesLocks, SCENARIO_COUNT } from "../../src/checker/faults/scenarios.ts";
import { copyOf, useGo, verdictOf } from "./programs.ts";
import { MUTEX } from "./variants.ts";

const GAP = "n.mutex.Unlock()\nn.mutex.Lock()\n";

// The exercises have a third gap, before a heartbeat.
it.for([
  ["n.waiting[n.lastIndex()+1] = committed", "n.mutex.Unlock(); return false"],
  ["n.becomeLeader()", "return"],
] as const)("catches a gap before `%s`", async ([line, leave], context) => {
  useGo(context, "current");
  const path = copyOf(MUTEX, { [line]: `${GAP}if n.stopping { ${leave} }\n${line}` });
  const controller = new AbortController();
  const { failure } = await verdictOf(controller, path, { seeds: 2000 }, ({ verdict }) => {
    if (verdict?.failure) controller.abort();
  });
  // Go's scheduler decides whether the node first breaks a rule, or reads past a log that has been cut.
  expect(`${failure?.property}: ${failure?.message}`).toMatch(
    /^(Election Safety|Log Matching|Exception.*out of range)/,
  );
});

/** Enough lines that every seed with pauses picks one. Nothing else can delay them. */
const MANY_LOCKS = `var own sync.Mutex\n${"own.Lock(); own.Unlock()\n".repeat(24)}`;

it("ends the pauses before the fault-free phase, and has none in some seeds", async (context) => {
  useGo(context, "current");
  const path = copyOf(MUTEX, {
    "c := &cluster{": `go func() {
      for range time.Tick(5 * heartbeat) {
        before := time.Now()
        ${MANY_LOCKS}
        if time.Since(before) > time.Millisecond { fmt.Println("paused") }
      }
    }()
    c := &cluster{`,
  });
  const runs: string[] = [];
  await verdictOf(context, path, { transcript: true }, ({ seed, text = "" }) => {
    runs.push(seed === undefined ? runs.pop() + text : "");
  });
  expect(runs).toHaveLength(SCENARIO_COUNT);
  for (const [at, run] of runs.entries()) {
    const phases = run.split("from here on").map((phase) => phase.includes("paused"));
    expect(phases, `seed ${at + 1}`).toEqual([pausesLocks(at + 1), false]);
  }
});

it.for([
  [
    "inside sync.Once, where that would stop the clock",
    `var once sync.Once
    for range 2 { go func() { once.Do(func() { ${MANY_LOCKS} }) }() }`,
  ],
  [
    "beyond the crash of its node",
    `go func() {
      ${MANY_LOCKS}
      if n.cluster.nodes[n.id].Load() != n { panic("outlived its node") }
    }()`,
  ],
] as const)("does not pause a goroutine %s", async ([, code], context) => {
  useGo(context, "current");
  const path = copyOf(MUTEX, { "n.votedFor = from": `n.votedFor = from\n${code}` });
  const verdict = await verdictOf(context, path, { seeds: 8 });
  expect(verdict).toMatchObject({ failure: null, clock: "virtual" });
});
