// Pauses expose a Go node that checks, unlocks and then acts, and a node that applies entries in several threads at once.
// They do no harm to a correct one.

import { expect, it } from "vitest";
import { pausesGoroutines, SCENARIO_COUNT } from "../../../src/tools/checker/faults/scenarios.ts";
import { copyOf, useGo, useToolchain, verdictOf } from "./programs.ts";
import { MUTEX, PY_APPLY } from "./variants.ts";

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

it.for([
  ["current", "virtual"],
  ["old", "real"],
] as const)(
  "catches a goroutine for each applied batch in the %s Go",
  async ([version, clock], context) => {
    useGo(context, version);
    const path = copyOf(MUTEX, {
      "n.cluster.apply(n.id, n.commitIndex, n.log[n.commitIndex].command)": "",
      "func (n *node) commit(upTo int) {": `func (n *node) commit(upTo int) {
      if upTo > n.commitIndex {
        first, batch := n.commitIndex+1, append([]entry(nil), n.log[n.commitIndex+1:upTo+1]...)
        n.running.Add(1)
        go func() {
          defer n.running.Done()
          for i, e := range batch { n.cluster.apply(n.id, first+i, e.command) }
        }()
      }`,
      // With a goroutine for each message too, Go happens to run the batches in order unless one pauses.
      "func (n *node) deliver(m message) bool {": `func (n *node) deliver(m message) bool {
      if m.body != nil {
        go func() { n.mutex.Lock(); defer n.mutex.Unlock(); if !n.stopping { n.onMessage(m) } }()
        return true
      }`,
    });
    expect(await verdictOf(context, path)).toMatchObject({
      clock,
      failure: { property: "Apply order" },
    });
  },
);

it("catches a thread for each applied entry in Python", async (context) => {
  await useToolchain(context, "raft.py");
  const path = copyOf("raft.py", {
    [PY_APPLY]: `thread = Thread(target=self.cluster.apply, args=(self.id, self.commit_index, entry.command))
            thread.start()
            self.threads.append(thread)`,
  });
  expect((await verdictOf(context, path)).failure?.property).toBe("Apply order");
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
    expect(phases, `seed ${at + 1}`).toEqual([pausesGoroutines(at + 1), false]);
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
