// The drivers of Go and Python: replays, errors, the race detector, and the fallback to real time.

import { copyFileSync, readdirSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { describe, expect, it, type TestContext, vi } from "vitest";
import { measureTimeout } from "../../../src/tools/checker/faults/run.ts";
import { prepare } from "../../../src/tools/checker/python/language.ts";
import type { Launch } from "../../../src/tools/checker/remote/driver.ts";
import { RemoteRunner } from "../../../src/tools/checker/remote/runner.ts";
import { renderFailure } from "../../../src/tools/checker/report/screen.ts";
import type { Edits } from "../../examples/raft/edits.ts";
import { folderWith } from "../../temporary-folder.ts";
import { copyOf, siteOf, useGo, useToolchain, verdictOf } from "./programs.ts";
import { GO_APPLIER, pyImport } from "./variants.ts";

const RACE = {
  "committed := make(chan bool, 1)":
    "committed := make(chan bool, 1); if n.role != leader { return false }",
};

const EARLY_PRINTER = {
  "func main() {": `func init() { go func() { for range time.Tick(retry) { fmt.Println("up") } }() }
  func main() {`,
};

async function transcriptOf(context: TestContext, path: string, from: number): Promise<string> {
  let transcript = "";
  await verdictOf(context, path, { from, seeds: 1, transcript: true }, ({ text = "" }) => {
    transcript += text;
  });
  return transcript;
}

describe.for([
  ["newest", 0],
  ["oldest", 1],
] as const)("the %s Python", ([, row]) => {
  it("replays a seed exactly, with the program's output", async (context) => {
    await useToolchain(context, "raft.py", row);
    const path = copyOf("raft.py", {
      "self.disk.term += 1": 'self.disk.term += 1; print("campaign", random())',
    });
    const transcript = await transcriptOf(context, path, 2);
    expect(transcript).toMatch(/\ncampaign 0\.\d+\n.* is in term 1/);
    expect(await transcriptOf(context, path, 2)).toBe(transcript);
    expect(await transcriptOf(context, path, 16)).not.toBe(transcript);
  });

  it("replays a failure of a search, despite global state", async (context) => {
    await useToolchain(context, "raft.py", row);
    const path = copyOf("raft.py", {
      ...pyImport("draws = iter(range(10**9))"),
      "(1 + random())": "(1 + random() + next(draws) % 7 / 100)",
      "self.votes.add(sender)": "self.votes.add(len(self.votes))",
    });
    const { failure } = await verdictOf(context, path, { stage: "elections", from: 5, seeds: 100 });
    expect(failure?.seed).toBeGreaterThan(5);
    const replay = await verdictOf(context, path, {
      stage: "elections",
      from: failure?.seed ?? 0,
      seeds: 1,
    });
    expect(replay.failure).toEqual(failure);
  });

  it.for([
    [
      "reads a later time at each call, and after each deadline",
      {
        ...pyImport(`import time
from datetime import datetime, timedelta
def check_clocks():
    for read, span in [(monotonic, RETRY), (time.time, RETRY), (datetime.now, timedelta(seconds=RETRY))]:
        readings = [read() for _ in range(20)]
        assert readings == sorted(set(readings))
        sleep(RETRY)
        assert read() - readings[-1] > span`),
        "self.threads = [": "self.threads = [Thread(target=check_clocks),",
      },
    ],
    [
      "formats the time that it reads",
      pyImport(`import logging, time
now = time.localtime(time.time())
assert time.localtime()[:5] == now[:5] and time.gmtime()[:5] == time.gmtime(time.time())[:5]
assert time.strftime("%Y") == time.ctime()[-4:] == time.asctime()[-4:] == str(now.tm_year)
assert time.strftime("%Y", time.gmtime(0)) == "1970"
assert logging.Formatter().formatTime(logging.makeLogRecord({})).startswith(str(now.tm_year))`),
    ],
    [
      "starts one node at a time",
      {
        "self.nodes[id].start()":
          "self.starting = id; sleep(0.001); assert self.starting == id; self.nodes[id].start()",
      },
    ],
    [
      "wraps the buffer of its output",
      pyImport(
        "import io, sys; sys.stdout = io.TextIOWrapper(sys.stdout.buffer); print(flush=True)",
      ),
    ],
    [
      "reopens its output",
      pyImport("import sys; sys.stdout = open(sys.stdout.fileno(), 'w'); print(flush=True)"),
    ],
    [
      "lists its threads",
      {
        ...pyImport("import threading; assert threading.active_count() == 1"),
        "thread.start()": "thread.start(); assert thread in threading.enumerate()",
        "thread.join()": "thread.join(); assert thread not in threading.enumerate()",
      },
    ],
  ] as const)("accepts a program that %s", async ([, edits], context) => {
    await useToolchain(context, "raft.py", row);
    const verdict = await verdictOf(context, copyOf("raft.py", edits), { seeds: 1 });
    expect(verdict).toMatchObject({ failure: null, clock: "virtual" });
  });
});

describe("the search for a shorter failure in Python", () => {
  const seedsTried = async (context: TestContext, edits: Edits) => {
    await useToolchain(context, "raft.py");
    const seeds: number[] = [];
    const job = { seeds: 600, stage: "elections" } as const;
    const { failure } = await verdictOf(context, copyOf("raft.py", edits), job, ({ seed }) => {
      if (seed !== undefined) seeds.push(seed);
    });
    return { property: failure?.property, count: seeds.length };
  };

  it.for(["self.disk.term += 1", "self.votes.add(sender)"])(
    "ends at once if `%s` crashes every process",
    async (line, context) => {
      const { property, count } = await seedsTried(context, { [line]: `${line}; self.typo` });
      expect(property).toBe("Exception");
      expect(count).toBe(1);
    },
  );

  it("ends at once if the program sends nothing", async (context) => {
    const silent = { "self.become_candidate()": "self.reset_timer(self.timeout)" };
    expect(await seedsTried(context, silent)).toEqual({ property: "No leader", count: 1 });
  });

  it.for([
    ["reuses its process", {}],
    ["saves files", pyImport("import os, tempfile; os.close(tempfile.mkstemp()[0])")],
  ] as const)("goes on for a program that %s", async ([, edits], context) => {
    const winsAlone = { ">= self.cluster.majority": ">= 1", ...edits };
    const { property, count } = await seedsTried(context, winsAlone);
    expect(property).toBe("Election Safety");
    expect(count).toBeGreaterThan(20);
  });
});

it("allows for calls that queue behind a slow stop", async (context) => {
  await useToolchain(context, "raft.py");
  const path = copyOf("raft.py", { "self.nodes[id].stop()": "self.nodes[id].stop(); sleep(20)" });
  expect((await verdictOf(context, path, { from: 7, seeds: 1 })).failure).toBeNull();
});

it("does not count the wait for other nodes to start as an election timeout", async (context) => {
  await useToolchain(context, "raft.py");
  const path = copyOf("raft.py", { "self.nodes[id].start()": "self.nodes[id].start(); sleep(1)" });
  const launch = await (await prepare(path, folderWith({}))).inVirtualTime();
  await using runner = new RemoteRunner(launch as Launch, context.signal);
  expect(await measureTimeout(runner)).toBeLessThan(300); // in virtual time
});

it("exposes a missing lock in Python", async (context) => {
  await useToolchain(context, "raft.py");
  const path = copyOf("raft.py", {
    "with self.lock:\n            if self.role": "if True:\n            if self.role",
  });
  const { failure } = await verdictOf(context, path, { seeds: 100, stage: "replication" });
  expect(failure).toMatchObject({ seed: expect.any(Number) });
});

it("ends each kind of wait in Go after its deadline, on one clock", async (context) => {
  useGo(context, "current");
  const path = copyOf("raft.go", {
    "package main": "/* To start it,\ntype go run raft.go */\npackage main",
    '"fmt"': '"context"; "fmt"',
    "delete(n.peers, id)": "delete(n.peers, id); go checkWaits(time.Millisecond)",
    "func main() {": `func checkWaits(d time.Duration) {
      expiry := func(c context.Context, _ context.CancelFunc) time.Time { <-c.Done(); return time.Now() }
      for i, wait := range []func() time.Time{
        func() time.Time { time.Sleep(d); return time.Now() },
        func() time.Time { return <-time.After(d) },
        func() time.Time { return <-time.Tick(d) },
        func() time.Time { return <-time.NewTimer(d).C },
        func() time.Time { return <-time.NewTicker(d).C },
        func() time.Time { t := time.NewTimer(time.Hour); t.Reset(d); return <-t.C },
        func() time.Time { t := time.NewTicker(time.Hour); t.Reset(d); return <-t.C },
        func() time.Time { return expiry(context.WithTimeout(context.TODO(), d)) },
        func() time.Time { return expiry(context.WithDeadline(context.TODO(), time.Now().Add(d))) },
      } {
        deadline := time.Now().Add(d)
        if end := wait(); end.UnixMicro() <= deadline.UnixMicro() || end.After(time.Now()) { panic(i) }
      }
    }
    func main() {`,
  });
  const verdict = await verdictOf(context, path, { seeds: 1 });
  expect(verdict).toMatchObject({ failure: null, clock: "virtual" });
});

it("repeats neither the time nor, after rand.Seed, a random number in Go", async (context) => {
  useGo(context, "current");
  const path = copyOf("raft.go", {
    "delete(n.peers, id)": `delete(n.peers, id)
    if !time.Now().Before(time.Now()) { panic("same time") }
    draw := func() int64 { rand.Seed(1); return rand.Int63() }
    if draw() == draw() { panic("same number") }`,
  });
  const verdict = await verdictOf(context, path, { seeds: 1 });
  expect(verdict).toMatchObject({ failure: null, clock: "virtual" });
});

it.for(["raft.go", "variants/raft_mutex.go", "raft.py", "variants/raft_queue.py"])(
  "accepts %s, but not if it commits without a majority",
  async (file, context) => {
    await useToolchain(context, file);
    const path = copyOf(file);
    const { failure, elections, commits } = await verdictOf(context, path, { seeds: 7 });
    expect(failure).toBeNull();
    expect(elections).toBeGreaterThan(4);
    expect(commits).toBeGreaterThan(32);
    // Python's variant imports its rules from raft.py, and finds the edited copy first.
    const rules = file.endsWith(".py")
      ? copyOf("raft.py", { "-self.cluster.majority]": "-1]" })
      : copyOf(file, { "-n.cluster.majority]": "-1]" });
    copyFileSync(rules, join(dirname(path), basename(rules)));
    const broken = await verdictOf(context, path, { seeds: 1 });
    expect(broken.failure?.property).toBe("Commit without a majority");
  },
);

it("names the connected nodes of a stall, ignoring the program's own output", async (context) => {
  await useToolchain(context, "raft.py");
  const path = copyOf("raft.py", {
    "self.become_candidate()": 'print("{ debug", end=""); self.reset_timer(self.timeout)',
  });
  const { failure } = await verdictOf(context, path, { seeds: 1, transcript: true });
  expect(failure?.message).toMatch(/nodes 0 and 1 \(of 3\) .* No node sent a RequestVote/);
});

it.for([
  ["raft.py", pyImport("import os, tempfile; os.mkdir(f'{tempfile.gettempdir()}/{os.getpid()}')")],
  [
    "raft.go",
    {
      '"fmt"': '"fmt"; "os"',
      "c := &cluster{": `if err := os.Mkdir(fmt.Sprint(os.TempDir(), "/", time.Now().UnixNano()), 0700); err != nil { panic(err) }
    c := &cluster{`,
    },
  ],
] as const)("gives each run of %s an empty temporary folder", async ([file, edits], context) => {
  await useToolchain(context, file);
  const verdict = await verdictOf(context, copyOf(file, edits), { seeds: 1 });
  expect(verdict).toMatchObject({ failure: null, clock: "virtual" });
});

it.for([
  ["elections", 13, undefined],
  ["restarts", 13, undefined],
  ["restarts", 60, "No leader"],
] as const)("judges %s after a warm-up of %i s", async ([stage, seconds, property], context) => {
  await useToolchain(context, "raft.py");
  const path = copyOf("raft.py", {
    "ELECTION_TIMEOUT = 0.150": `ELECTION_TIMEOUT = 0.060; READY = monotonic() + ${seconds}`,
    "HEARTBEAT = 0.050": "HEARTBEAT = 0.020",
    "self.on_message(message)": "monotonic() > READY and self.on_message(message)",
  });
  const { failure } = await verdictOf(context, path, { seeds: 1, stage });
  expect(failure?.property).toBe(property);
});

it("waits for a slow restart while the other nodes exchange many messages", async (context) => {
  useGo(context, "current");
  const path = copyOf("raft.go", {
    "defer n.timer.Stop()":
      "defer n.timer.Stop(); if n.term > 0 { time.Sleep(3 * time.Second); n.resetTimer(n.timeout) }",
    "if p.nextIndex <= n.lastIndex() {": "if true {",
  });
  expect((await verdictOf(context, path, { from: 4, seeds: 1 })).failure).toBeNull();
});

it("reports an endless loop that only a split vote reaches", async (context) => {
  await useToolchain(context, "raft.py");
  const path = copyOf("raft.py", {
    "(1 + random())": "(1 + random() / 3)",
    "if granted:": "while not free: pass\n        if granted:",
  });
  const verdict = await verdictOf(context, path);
  expect(verdict).toMatchObject({ clock: "virtual", failure: { property: "Endless loop" } });
  expect(verdict.stages.elections).toBe("failed");
});

it("reports a failure in real time that would not recur", async (context) => {
  useGo(context, "old");
  const marker = JSON.stringify(join(folderWith({}), "failed"));
  const path = copyOf("raft.go", {
    '"fmt"': '"fmt"; "os"',
    "n.append(p.command)": `if p.command != "probe" && os.Mkdir(${marker}, 0700) == nil { panic("only once") }; n.append(p.command)`,
  });
  const { failure } = await verdictOf(context, path, { seeds: 2, stage: "replication" });
  expect(failure?.message).toContain("panic: only once");
});

it("repeats the start of a run in Go", async (context) => {
  useGo(context, "current");
  const path = copyOf("raft.go", {
    "n.votes = map[int]bool{}": 'n.votes = map[int]bool{}; fmt.Println("campaign")',
  });
  const start = async (seed: number) =>
    /^.*?\ncampaign\n/s.exec(await transcriptOf(context, path, seed))?.[0];
  const first = await start(4);
  expect(await start(4)).toBe(first);
  expect(await start(18)).not.toBe(first);
});

it.for([
  [
    "raft.go",
    "n.commitIndex++",
    "n.commitIndex+++",
    "Invalid program",
    /not compile:\n.*raft.go:\d+/,
  ],
  [
    "raft.go",
    "log[index].term",
    "log[9].term",
    "Exception",
    /out of range.*\n.*raft.go:\d+ .*log\[9\]/,
  ],
  [
    "raft.go",
    "n.commitIndex++",
    "for n.commitIndex > 4 {}; n.commitIndex++",
    "Endless loop",
    /raft.go:\d+ {2}for/,
  ],
  ["raft.py", "class Disk:", "class Disk", "Invalid program", /line \d+.*SyntaxError/s],
  ["raft.py", "def update(", "def put(", "Invalid program", /lacks .*'update'/],
  [
    "raft.py",
    "log[index].term",
    "log[9].term",
    "Exception",
    /IndexError.*\n.*raft.py:\d+ .*log\[9\]/,
  ],
  ["raft.py", "self.votes.clear()", "while True: pass", "Endless loop", /raft.py:\d+ {2}while/],
] as const)(
  "explains %s with `%s` changed to `%s`",
  async ([file, text, replacement, property, message], context) => {
    await useToolchain(context, file);
    const { failure } = await verdictOf(context, copyOf(file, { [text]: replacement }), {
      seeds: 3,
    });
    expect(failure).toMatchObject({ property, message: expect.stringMatching(message) });
  },
);

it("indents the whole of a long source line", async (context) => {
  await useToolchain(context, "raft.py");
  const path = copyOf("raft.py", { "self.votes.clear()": `1 / 0  # ${"remark ".repeat(14)}` });
  const { failure } = await verdictOf(context, path, { seeds: 1 });
  expect(failure && renderFailure("raft.py", failure)).toContainEqual(
    expect.stringMatching(/^ {4}remark/),
  );
});

it("gives no verdict when it is interrupted", async (context) => {
  await useToolchain(context, "raft.py");
  const controller = new AbortController();
  const verdict = await verdictOf(controller, copyOf("raft.py"), {}, ({ seed }) => {
    if (seed === 2) setImmediate(() => controller.abort());
  });
  expect(verdict).toMatchObject({ passed: 1, failure: null, stages: { elections: "not checked" } });
});

it("leaves no files when it is interrupted while Go compiles", async (context) => {
  useGo(context, "current");
  const [path, folder] = [copyOf("raft.go"), folderWith({})];
  for (const name of ["TMPDIR", "TEMP", "TMP"]) vi.stubEnv(name, folder);
  const controller = new AbortController();
  const verdict = verdictOf(controller, path);
  const files = () => readdirSync(folder, { recursive: true }).join();
  await expect.poll(files, { interval: 5, timeout: 60_000 }).toContain("go-build");
  controller.abort();
  await verdict;
  expect(files()).toBe("");
});

it("stops at the CPU budget, but not before every scenario has run", async (context) => {
  useGo(context, "current");
  const verdict = await verdictOf(context, copyOf("raft.go"), { seeds: 600, budgetMs: 1 });
  expect(verdict).toMatchObject({
    passed: 14,
    notes: [expect.stringMatching(/race detector did not run.*go env CGO_ENABLED CC/)],
  });
});

// The first build with the race detector compiles the standard library.
describe.for(["current", "old"] as const)(
  "the race detector of the %s Go",
  { timeout: 400_000 },
  (version) => {
    it("finds a race", async (context) => {
      useGo(context, version, true);
      const path = copyOf("raft.go", RACE);
      const { failure } = await verdictOf(context, path, { seeds: version === "old" ? 2 : 44 });
      expect(failure?.message).toContain("DATA RACE");
      expect(failure?.message).toContain(siteOf(path, "committed := make"));
    });

    it.for([
      ["raft.go", GO_APPLIER],
      ["variants/raft_mutex.go", EARLY_PRINTER],
    ] as const)("finds none in %s", async ([file, edits], context) => {
      useGo(context, version, true);
      const note =
        version === "old" ? /real time, because .* Go 1.25 .* may be missed/ : /found nothing/;
      const verdict = await verdictOf(context, copyOf(file, edits), { seeds: 2 });
      expect(verdict).toMatchObject({
        failure: null,
        passed: 2,
        notes: [expect.stringMatching(note)],
      });
    });
  },
);

describe("real time", () => {
  it("waits ten seconds for a node to stop", async (context) => {
    useGo(context, "old");
    const path = copyOf("raft.go", {
      "close(n.stopping)": "close(n.stopping); if n.id == 2 { time.Sleep(10 * time.Second) }",
    });
    expect((await verdictOf(context, path, { seeds: 1, stage: "elections" })).failure).toBeNull();
  });

  it("catches a commit without a majority in an old Go", async (context) => {
    useGo(context, "old");
    const verdict = await verdictOf(context, copyOf("raft.go", { "-n.cluster.majority]": "-1]" }), {
      seeds: 1,
    });
    expect(verdict).toMatchObject({
      clock: "real",
      failure: { property: "Commit without a majority" },
    });
  });

  it("explains a deadlock in an old Go", async (context) => {
    useGo(context, "old");
    const path = copyOf("variants/raft_mutex.go", { "n.append(noOp)": "n.propose(noOp)" });
    const { failure } = await verdictOf(context, path, { seeds: 1 });
    context.skip(failure?.property === "Too slow to judge", "the machine is too busy");
    expect(failure?.message).toMatch(
      /^Node \d is blocked forever in sync.Mutex.Lock:\n.*\n.*n.propose\(noOp\)/,
    );
  });

  it.for([
    [
      "raft.py",
      { ...pyImport("import asyncio"), "sleep(RETRY)": "asyncio.run(asyncio.sleep(RETRY))" },
      /such as I\/O.*raft.py:\d+/,
    ],
    [
      "raft.py",
      {
        ...pyImport("import os, threading"),
        "sleep(RETRY)":
          "r, w = os.pipe(); threading.Timer(RETRY, os.close, [w]).start(); os.read(r, 1); os.close(r)",
      },
      /such as I\/O.*os.read/,
    ],
    [
      "raft.go",
      {
        "time.Sleep(retry)":
          "for end := time.Now().Add(retry); time.Now().Before(end); { runtime.Gosched() }",
      },
      /loops without waiting \(raft.go:\d+/,
    ],
  ] as const)(
    "takes over when virtual time cannot run %s, and says why",
    async ([file, edits, reason], context) => {
      await useToolchain(context, file);
      const { failure, clock, notes } = await verdictOf(context, copyOf(file, edits), { seeds: 1 });
      expect([failure, clock, notes[0]]).toEqual([null, "real", expect.stringMatching(reason)]);
    },
  );
});
