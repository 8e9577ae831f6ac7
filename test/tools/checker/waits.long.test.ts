// A report names the wait that holds a program up, and does not mistake an idle goroutine for it.

import { describe, expect, it, type TestContext } from "vitest";
import type { Edits } from "../../examples/raft/edits.ts";
import { copyOf, siteOf, useGo, useToolchain, verdictOf } from "./programs.ts";
import { MUTEX, PY_APPLY, pyImport, TS_STOP } from "./variants.ts";

/** Returns the failure of a healthy run, and the site of the line marked HERE. */
async function reportOf(context: TestContext, file: string, edits: Edits) {
  await useToolchain(context, file);
  const path = copyOf(file, edits);
  const { failure } = await verdictOf(context, path, { seeds: 1 });
  return { property: failure?.property, text: failure?.message ?? "", site: siteOf(path, "HERE") };
}

it.for([
  [
    "a blocked loop beside an idle goroutine",
    "raft.ts",
    "Deadlock",
    {
      "async run() {": "async run() { go(() => this.#stopped.recv());",
      [TS_STOP]: `${TS_STOP}\nif (this.#role === "leader") await chan().recv(); // HERE`,
    },
  ],
  [
    "a blocked loop beside an idle goroutine with a deeper stack",
    "raft.go",
    "Deadlock",
    {
      "defer n.timer.Stop()": "idle := func() { <-n.stopped }\ngo func() { idle() }()",
      "n.onMessage(m)": "n.onMessage(m)\nif n.role == leader { <-make(chan int) } // HERE",
    },
  ],
  [
    "a thread that is not woken to stop",
    "raft.py",
    "Node never stops",
    { "self.inbox.put(None)": "pass", "self.inbox.get()": "self.inbox.get()  # HERE" },
  ],
  [
    "a Condition that is not woken to stop, before the queue that it feeds",
    "raft.py",
    "Node never stops",
    {
      ...pyImport(`def consume(): SimpleQueue().get()
def produce():
    with (ready := Condition()): ready.wait()  # HERE`),
      "self.threads = [": "self.threads = [Thread(target=consume), Thread(target=produce),",
    },
  ],
  [
    "a start that never returns, beside idle threads",
    "raft.py",
    "Node never starts",
    {
      "self.threads = [": "self.threads = [Thread(target=lambda: SimpleQueue().get()),",
      "self.nodes[id].start()": "self.nodes[id].start(); id == 2 and SimpleQueue().get()  # HERE",
    },
  ],
  [
    "a WaitGroup that counts too many",
    MUTEX,
    "Node never stops",
    { "n.running.Wait()": "n.running.Add(1); n.running.Wait() // HERE" },
  ],
  [
    "a client that a follower never answers",
    "raft.go",
    "No commit",
    { "p.committed <- false": "", "defer timeout.Stop()": "return <-committed // HERE" },
  ],
  [
    "a client that a commit never answers",
    "raft.py",
    "No commit",
    { "client.put(True)": "pass", "get(timeout=CLIENT_TIMEOUT)": "get()  # HERE" },
  ],
] as const)("leads with %s in %s", async ([, file, expected, edits], context) => {
  const { property, text, site } = await reportOf(context, file, edits);
  expect([property, ...text.split("\n").slice(0, 2)]).toEqual([
    expected,
    expect.stringMatching(/^(Node \d|A client) is .*blocked .*:$/),
    expect.stringContaining(site),
  ]);
});

it.for([
  ["No leader", { "self.timer_changed.wait(left)": "self.timer_changed.wait()  # HERE" }],
  [
    "Node never catches up",
    {
      ...pyImport("def applier():\n    with (ready := Condition()): ready.wait()  # HERE"),
      "def start(self) -> None:": "def start(self):\n        Thread(target=applier).start()",
      [PY_APPLY]: `self.role == "leader" and ${PY_APPLY}`,
    },
  ],
] as const)("shows a missed signal behind %s", async ([expected, edits], context) => {
  const { property, text, site } = await reportOf(context, "raft.py", edits);
  expect(property).toBe(expected);
  expect(text).toContain(`Condition.wait:\n  ${site}`);
});

it.for([
  [
    "raft.ts",
    {
      "this.#onTimeout();":
        "await select({ a: send(chan(), 1), b: recv(this.#stopping) }); // HERE",
    },
  ],
  [
    "raft.go",
    { "n.onTimeout()": "select { case make(chan int) <- 1: case <-n.stopping: } // HERE" },
  ],
] as const)(
  "shows a select that blocks %s before its first message",
  async ([file, edits], context) => {
    const { text, site } = await reportOf(context, file, edits);
    expect(text).toContain(`select:\n  ${site}`);
  },
);

it("gives a stuck start no more time for having been last", async (context) => {
  await useToolchain(context, "raft.py");
  const path = copyOf("raft.py", {
    "self.nodes[id].start()": "self.nodes[id].start(); id == 2 and sleep(60)",
  });
  const { failure } = await verdictOf(context, path, { seeds: 1, stage: "elections" });
  expect(failure?.message).toContain("Cluster.start(2) did not return");
});

it("reports a node that awaits a plain promise as blocked", async (context) => {
  const path = copyOf("raft.ts", {
    [TS_STOP]: `${TS_STOP}\nif (this.#role === "candidate") await new Promise(() => {});`,
  });
  const { failure } = await verdictOf(context, path, { seeds: 1, stage: "elections" });
  expect(failure?.property).toBe("Deadlock");
  expect(failure?.message).toMatch(/^Node \d .*promise/s);
});

it.for([
  ["its own select", ""],
  ["a later goroutine", "; go func() { select { case <-n.stopping: case <-n.stopped: } }()"],
])("does not blame %s if a Go follower never replies", async ([, more], context) => {
  const edits = { "n.send(m.from, n.onAppendEntries(body))": `n.onAppendEntries(body)${more}` };
  expect((await reportOf(context, "raft.go", edits)).property).toBe("No commit");
});

it("does not blame a patient client for a leader that never commits", async (context) => {
  const edits = { "self.commit(index)": "pass", "get(timeout=CLIENT_TIMEOUT)": "get()" };
  expect((await reportOf(context, "raft.py", edits)).text).toMatch(/^For .* never committed/);
});

describe("a deliver that takes the receiver's lock", () => {
  const job = { seeds: 2, stage: "elections" } as const;
  const inPython = {
    "self.inbox.put(message)": "with self.lock: self.stopping or self.on_message(message)  # HERE",
  };

  it("fails in Python, even if it needs two nodes to send at once", async (context) => {
    await useToolchain(context, "raft.py");
    const path = copyOf("raft.py", {
      "self.inbox.put(message)": "with self.lock: self.inbox.put(message)  # HERE",
    });
    const { failure } = await verdictOf(context, path, { seeds: 2 });
    expect(failure?.message.split("\n")[1]).toContain(siteOf(path, "HERE"));
  });

  it("fails in Python", async (context) => {
    await useToolchain(context, "raft.py");
    const path = copyOf("raft.py", inPython);
    const { failure, stages } = await verdictOf(context, path, job);
    expect([failure?.property, stages.elections]).toEqual(["Deadlock", "failed"]);
    expect(failure?.message.split("\n")[1]).toContain(siteOf(path, "HERE"));
  });

  it.for(["current", "old"] as const)("gets a warning in the %s Go", async (version, context) => {
    useGo(context, version);
    const header = "func (n *node) deliver(m message) bool {";
    const path = copyOf(MUTEX, {
      [header]: `${header}
        n.mutex.Lock() // HERE
        defer n.mutex.Unlock()
        if !n.stopping { n.onMessage(m); return true }`,
    });
    const { failure, notes } = await verdictOf(context, path, job);
    expect(failure).toBeNull();
    expect(notes.join()).toContain(`sync.Mutex.Lock:\n  ${siteOf(path, "HERE")}`);
  });

  it.for([
    "lambda message: Thread(target=self.deliver, args=[message]).start()",
    "None",
    "__import__('queue').Queue(1).put",
  ])("passes if the program's network is %s", async (network, context) => {
    await useToolchain(context, "raft.py");
    const path = copyOf("raft.py", { ...inPython, "] = self.deliver": `] = ${network}` });
    expect(await verdictOf(context, path, job)).toMatchObject({ failure: null, notes: [] });
  });
});
