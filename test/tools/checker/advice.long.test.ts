// A report points at the side that made the mistake, and a pass names the next command.

import { expect, it } from "vitest";
import { measureTimeout, runSeed } from "../../../src/tools/checker/faults/run.ts";
import { narrate } from "../../../src/tools/checker/report/event-log.ts";
import { failureOf, NO_RUNS } from "../../../src/tools/checker/report/failure.ts";
import { Program } from "../../../src/tools/checker/typescript/program.ts";
import { runnerOf } from "../../../src/tools/checker/typescript/runner.ts";
import { renderPass } from "../../../src/tools/cli/simulate/file.ts";
import { simulate } from "../../../src/tools/cli/simulate.ts";
import type { Edits } from "../../examples/raft/edits.ts";
import { runCaptured } from "../../run-captured.ts";
import { copyOf, useGo, useToolchain, verdictOf } from "./programs.ts";
import { slowNode } from "./variants.ts";

it.for([
  [
    "a follower that acknowledges entries without storing them",
    {
      "for (const entry of request.entries) {":
        "index += request.entries.length; for (const entry of []) {",
    },
    /\nNode \d sent AppendReply\(term=\d+ success=true index=\d+\) without having node \d's entry/,
  ],
  [
    "a follower that goes back from the end of its log",
    { "index - MAX_ENTRIES": "this.#lastIndex() - MAX_ENTRIES" },
    /\nIt last got AppendEntries\(.*prevIndex=\d+.*AppendReply\(term=\d+ success=false index=\d+\)/,
  ],
  [
    "only the leader for a wrong matchIndex",
    { "peer.matchIndex = 0;": "peer.matchIndex = this.#lastIndex() + 1;" },
    /A majority is \d of \d\.$/,
  ],
] as const)("points at %s", async ([, edits, message], context) => {
  const { failure } = await verdictOf(context, copyOf("raft.ts", edits), {
    stage: "replication",
    from: 5,
    seeds: 1,
  });
  expect(failure?.message).toMatch(message);
});

/** Returns the report of one seed, without the slow replay that looks for a deadlock. */
async function messageOf(edits: Edits, seed: number): Promise<string | undefined> {
  const runner = { ...runnerOf(new Program(copyOf("raft.ts", edits))), needsTracing: false };
  const { violation, history } = await runSeed(runner, await measureTimeout(runner), seed);
  return violation && failureOf(violation, seed, history).message;
}

it("waits for a slow node to clear its backlog, and reports one that never does", async () => {
  expect(await messageOf(slowNode(10), 25)).toBeUndefined();
  expect(await messageOf(slowNode(15), 123)).toMatch(/overloaded.*a commit takes \d{4,} ms/);
});

it("reports an unanswered client, not an overload, if commits wait for a heartbeat", async () => {
  const edits = {
    "HEARTBEAT_MS = 50": "HEARTBEAT_MS = 125",
    "command });\n    for (const peer of this.#peers.values()) this.#replicate(peer);":
      "command });",
    "this.#append(NO_OP);": "this.#append(NO_OP); this.#onTimeout();",
    "reply.index;\n      this.#advanceCommit();": "reply.index;",
    "return this.#becomeCandidate();": "return this.#becomeCandidate(); this.#advanceCommit();",
    "this.#waiting.get(index)?.trySend(true);": "",
  };
  expect(await messageOf(edits, 1)).toContain("the client was never told");
});

it("does not blame shared memory for an entry created with the wrong term", async () => {
  const mistake = { "push({ term: this.#disk.term,": "push({ term: this.#disk.log.length," };
  const message = await messageOf(mistake, 2);
  expect(message).toContain("stored an entry from term");
  expect(message).not.toContain("changed in flight");
});

it("explains a livelock of pipelined requests, with advice that ends it", async () => {
  const mistake = { "Math.max(index - MAX_ENTRIES, this.#commitIndex)": "0" };
  expect(await messageOf(mistake, 272)).toMatch(
    /livelock.*indexes 0 and \d+\. Never go back past matchIndex/,
  );
  const fix = { "Math.min(reply.index,": "Math.min(Math.max(reply.index, peer.matchIndex)," };
  expect(await messageOf({ ...mistake, ...fix }, 272)).toBeUndefined();
});

it("points at a follower that acknowledges its whole log after an empty heartbeat", async (context) => {
  const path = copyOf("raft.ts", {
    "success: true, index }": "success: true, index: this.#lastIndex() }",
    "this.#append(NO_OP);": "this.#onTimeout(); this.#append(NO_OP);",
  });
  const { failure } = await verdictOf(context, path, { from: 9, seeds: 1 });
  expect(failure?.message).toContain("acknowledges only the entries that match");
});

it("points at the reply from an earlier term that a leader has counted", async (context) => {
  const path = copyOf("raft.ts", {
    "if (term < this.#disk.term)": 'if (term < this.#disk.term && body.kind !== "AppendReply")',
  });
  const { failure } = await verdictOf(context, path, { seeds: 240, stage: "replication" });
  const [, own, stale] =
    /leader of term (\d+), it got AppendReply\(term=(\d+) success=true/.exec(
      failure?.message ?? "",
    ) ?? [];
  expect(Number(stale)).toBeLessThan(Number(own));
});

it.each([
  [[2], ["deletes entries 1-3", "stores entry 1 from term 2"]],
  [
    [2, 1, 1],
    ["deletes entry 1", "stores entry 1 from term 2"],
  ],
  [
    [2, 1],
    ["deletes entry 1", "deletes entry 3", "stores entry 1 from term 2"],
  ],
])("tells only what changed when the terms 1, 1, 1 of a log become %j", (after, deeds) => {
  const events = [[1, 1, 1], after].map((terms) => {
    const added = terms.map((term) => ({ term, command: "" }));
    return { ms: 0, event: { kind: "disk", id: 0, term: 2, kept: 1, added } } as const;
  });
  const [, ...steps] = narrate(events);
  expect(steps.map(({ text }) => text)).toEqual(deeds.map((label) => `node 0 ${label}`));
});

it("points at a Go message that shares a slice with the log", async (context) => {
  useGo(context, "current");
  const path = copyOf("raft.go", {
    "copy(entries, n.log[p.nextIndex:])": "entries = n.log[p.nextIndex:][:len(entries)]",
  });
  const controller = new AbortController();
  const { failure } = await verdictOf(controller, path, { from: 12, seeds: 300 }, ({ verdict }) => {
    if (verdict?.failure) controller.abort();
  });
  expect(failure?.message).toContain("carries a copy of the entries");
});

it.each([
  ["elections", /TODO\(replication\).*\n.* a.py --stage replication\n/],
  ["replication", /no new code.*\n.* a.py\n/],
  ["restarts", /^PASS.*\n.*ten times as long, add --seeds 920\.$/],
] as const)("names the next command after %s", (stage, advice) => {
  const request = {
    file: "a.py",
    stage,
    range: undefined,
    out: undefined,
    transcript: false,
    json: false,
  };
  expect(renderPass(request, { ...NO_RUNS, passed: 92 }, false).join("\n")).toMatch(advice);
  expect(renderPass(request, { ...NO_RUNS, notes: ["Real time."] }, true)).toContain("Real time.");
});

it.for([
  ["raft.py", { "self.become_candidate()": "1 / 0" }, "tempfile.gettempdir()"],
  ["raft.go", { "c := &cluster{": 'if true { panic("no") }; c := &cluster{' }, "os.TempDir()"],
  ["raft.ts", { "free && upToDate": "undeclared" }, undefined],
] as const)(
  "says where the files of a failing %s belong",
  async ([file, edits, folder], context) => {
    await useToolchain(context, file);
    const { status, out } = await runCaptured((output) =>
      simulate([copyOf(file, edits), "--seed", "1"], {
        ...output,
        isTerminal: false,
        interrupted: context.signal,
      }),
    );
    expect([status, /writes files, they belong in (\S+),/.exec(out)?.[1]]).toEqual([1, folder]);
  },
);
