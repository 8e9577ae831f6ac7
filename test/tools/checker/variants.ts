// Correct Rafts in many designs, and deadlocked ones, as edits to the files in examples/10-raft.
// test/examples/raft/edits.ts has the variations of the rules themselves, which are the same in every language.

import type { Edits } from "../../examples/raft/edits.ts";

export const MUTEX = "variants/raft_mutex.go";
export const TS_STOP = 'if (event.case === "stop") break;';
const TS_MESSAGE = "this.#onMessage(message);";
const TS_APPLY = "this.#cluster.apply(this.#id, index, command);";
const GO_APPLY = "n.cluster.apply(n.id, n.commitIndex, n.log[n.commitIndex].command)";
const GO_SEND = "n.cluster.network(message{n.id, to, n.term, body})";
export const PY_APPLY = "self.cluster.apply(self.id, self.commit_index, entry.command)";
const PY_SEND = "self.cluster.network(Message(self.id, to, self.disk.term, body))";
const PY_MESSAGE = "self.on_message(message)";

const tsField = (code: string): Edits => ({ "#commitIndex = 0;": `#commitIndex = 0; ${code}` });
const goField = (code: string): Edits => ({ "type node struct {": `type node struct { ${code}` });
const pyField = (code: string): Edits => ({
  "self.commit_index = 0": `self.commit_index = 0; ${code}`,
});
export const pyImport = (code: string): Edits => ({
  "import Literal, Union": `import Literal, Union\n${code}`,
});

export const GO_APPLIER: Edits = {
  ...goField("ready chan func()"),
  "defer n.timer.Stop()": `defer n.timer.Stop()
    n.ready = make(chan func(), 4096)
    drained := make(chan bool)
    go func() { for apply := range n.ready { apply() }; close(drained) }()
    defer func() { close(n.ready); <-drained }()`,
  [GO_APPLY]: `index, command := n.commitIndex, n.log[n.commitIndex].command
    n.ready <- func() { n.cluster.apply(n.id, index, command) }`,
};

export const slowNode = (ms: number): Edits => ({ [TS_STOP]: `${TS_STOP} await sleep(${ms});` });

export const CORRECT: readonly (readonly [file: string, design: string, edits: Edits])[] = [
  ["raft.ts", "a slow disk", slowNode(2)],
  ["raft.ts", "10 ms for every event", slowNode(10)],
  [
    "raft.threads.ts",
    "a slow disk under the lock",
    { [TS_MESSAGE]: `await sleep(5); ${TS_MESSAGE}` },
  ],
  [
    "raft.ts",
    "a disk that sometimes stalls",
    { [TS_STOP]: `${TS_STOP} if (Math.random() < 0.02) await sleep(60);` },
  ],
  [
    "raft.ts",
    "a client with unlimited backoff",
    {
      "let id = this.#leader;": "let id = this.#leader, ms = 500;",
      "sleep(RETRY_MS)": "sleep((ms *= 2))",
    },
  ],
  [
    "raft.threads.ts",
    "retried commands applied once",
    {
      ...tsField("#seen = new Set();"),
      [TS_APPLY]: `if (!this.#seen.has(command)) ${TS_APPLY} this.#seen.add(command);`,
      "let id = this.#leader;":
        "let id = this.#leader; for (const node of this.nodes) await node.propose(command);",
    },
  ],

  [
    "raft.ts",
    "globals named like those of a module or of Node, and output without a line break",
    {
      "const NO_OP": `import util = require("node:util");
      import { stdout } from "node:process";
      function require(isTrue: boolean) { if (!isTrue) throw new Error(util.format("%o", exports)); }
      const exports = { require }, process = 1, result = 2;
      exports.require(process + result === 3);
      const NO_OP`,
      "this.#votes.clear();": 'this.#votes.clear(); stdout.write("campaign ");',
    },
  ],
  [
    "raft.ts",
    "a deliver that handles the message and returns nothing",
    {
      "return this.#inbox.trySend(message);": "this.#onMessage(message);",
      "(message) => this.deliver(message)": "(message) => setTimeout(() => this.deliver(message))",
    },
  ],

  ["raft.go", "an applier goroutine", GO_APPLIER],
  [
    "raft.go",
    "a package, flags and globals of its own, a named no-op, and a deliver that returns nothing",
    {
      "package main": "// package main, until lab 2\npackage lab_test",
      '"fmt"': '"flag"; "fmt"',
      'noOp, nobody  = "", -1': 'blank, nobody = "nothing", -1',
      "n.append(noOp)": "n.append(blank)",
      "(c *cluster) deliver(m message) bool {\n\treturn":
        "(c *cluster) deliver(m message) {\n\t_ =",
      "func main() {": `type result struct{}
      var main, driver, log, json, measure, os, reflect, strings, sync, testing, any, cap int
      var TestMain, TestChecker, checkerDriver, goroutineKitDriver, goroutineKitCopyDisk int
      var clients = flag.Int("clients", 1, "")
      func init() { flag.Parse() }
      func demo() {`,
      "body           any": "body interface{}",
      "from int, body any": "from int, body interface{}",
      "to int, body any": "to int, body interface{}",
    },
  ],
  [
    MUTEX,
    "a slow disk under the mutex",
    { "n.onMessage(m)": "time.Sleep(2 * time.Millisecond); n.onMessage(m)" },
  ],
  [
    MUTEX,
    "a polling timer, a goroutine for each send, and an applier on a sync.Cond",
    {
      ...goField("committed *sync.Cond"),
      "mutex sync.Mutex": "mutex sync.RWMutex",
      "n.running.Add(2)": "n.running.Add(3); n.committed = sync.NewCond(&n.mutex)",
      "n.stopping = true": "n.stopping = true; n.committed.Signal()",
      "time.After(left)": "time.After(7 * time.Millisecond)",
      [GO_SEND]: `go ${GO_SEND}`,
      [GO_APPLY]: "n.committed.Signal()",
      "go n.keepTime()": `go n.keepTime()
      go func() {
        defer n.running.Done()
        for index := 1; ; index++ {
          n.mutex.Lock()
          for !n.stopping && index > n.commitIndex { n.committed.Wait() }
          if n.stopping { n.mutex.Unlock(); return }
          command := n.log[index].command
          n.mutex.Unlock()
          n.cluster.apply(n.id, index, command)
        }
      }()`,
    },
  ],
  [
    "raft.go",
    "a client with backoff, and retried commands applied once",
    {
      ...goField("seen map[string]bool"),
      "delete(n.peers, id)": "delete(n.peers, id); n.seen = map[string]bool{}",
      [GO_APPLY]: `if command := n.log[n.commitIndex].command; !n.seen[command] { n.seen[command] = true; ${GO_APPLY} }`,
      "update(command string) int {": "update(command string) int { pause := 10 * retry",
      "time.Sleep(retry)": "time.Sleep(pause); pause *= 2",
    },
  ],
  [
    "raft.go",
    "random numbers seeded with the time, a leaked ticker, debug output and no no-op",
    {
      "rand.Int63n(": "rand.New(rand.NewSource(time.Now().UnixNano())).Int63n(",
      "defer n.timer.Stop()":
        'go func() { for range time.Tick(time.Second) { fmt.Print("tick") } }()',
      "n.append(noOp)": "n.onTimeout()",
    },
  ],
  [
    MUTEX,
    "timers that must be past a deadline counted from initialization, and globals named like packages",
    {
      "go n.keepTime()":
        "n.running.Done(); n.mutex.Lock(); n.resetTimer(n.timeout); n.mutex.Unlock()",
      "n.deadline = deadline": `n.deadline = deadline
      time.AfterFunc(d, func() {
        n.mutex.Lock()
        defer n.mutex.Unlock()
        if !n.stopping && n.deadline > 0 && monotonic() > n.deadline { n.onTimeout() }
      })`,
      '"runtime"': "",
      "runtime.Gosched()": "",
      "func main() {":
        "var context, filepath, log, pprof, runtime, strconv, synctest, syscall string\nfunc main() {",
    },
  ],

  [
    "raft.py",
    "faulthandler, a log handler, and a propose that returns a pair",
    {
      ...pyImport(`import faulthandler, logging
faulthandler.enable()
log = logging.getLogger("raft.node")
log.addHandler(logging.StreamHandler())
assert len(log.handlers) == 1`),
      "def propose(":
        "def propose(self, command): return self.submit(command), self.id\n    def submit(",
      ".propose(command))": ".propose(command)[0])",
    },
  ],
  [
    "raft.py",
    "a propose with another parameter",
    {
      "def propose(self,": "def propose(self, client,",
      ".propose(command))": ".propose(0, command))",
    },
  ],
  ["variants/raft_queue.py", "one owner and a queue", {}],
  [
    "raft.py",
    "None as its no-op, and a file in the temporary folder that must be new",
    {
      'NO_OP = ""': "NO_OP = None",
      "self.majority = size":
        'import tempfile; open(f"{tempfile.gettempdir()}/raft-{size}.state", "x").close()\n        self.majority = size',
    },
  ],
  ["raft.py", "a slow disk under the lock", { [PY_MESSAGE]: `sleep(0.002); ${PY_MESSAGE}` }],
  [
    "raft.py",
    "an applier in a thread pool, a Queue, an RLock and logging",
    {
      ...pyImport(
        "import logging, queue, threading\nfrom concurrent.futures import ThreadPoolExecutor",
      ),
      ...pyField(
        "self.applier = ThreadPoolExecutor(1); self.inbox = queue.Queue(); logging.warning('started')",
      ),
      "self.lock = Lock()": "self.lock = threading.RLock()",
      [PY_APPLY]:
        "self.applier.submit(self.cluster.apply, self.id, self.commit_index, entry.command)",
      "thread.join()": "thread.join()\n        self.applier.shutdown()",
    },
  ],
  [
    "raft.py",
    "a client with backoff, and retried commands applied once",
    {
      ...pyField("self.seen = set()"),
      [PY_APPLY]: `entry.command in self.seen or ${PY_APPLY}; self.seen.add(entry.command)`,
      "id = self.leader": "id, pause = self.leader, 0.1",
      "sleep(RETRY)": "sleep(pause := 2 * pause)",
    },
  ],
  [
    "raft.py",
    "datetime as its clock, a semaphore, and votes sent by a Timer",
    {
      ...pyImport(`from datetime import datetime
from random import Random
from threading import BoundedSemaphore, Timer
class Lock(BoundedSemaphore):
    def locked(self): return self._value == 0  # Condition needs it from Python 3.14
monotonic = lambda: datetime.now().timestamp()
random = Random().random`),
      [PY_SEND]: `message = Message(self.id, to, self.disk.term, body)
        Timer(0.001, self.cluster.network, [message]).start() if isinstance(body, VoteReply) else self.cluster.network(message)`,
    },
  ],
];

/** Each deadlock with its operation, and a part of the line at which the report must start. */
export const DEADLOCKS: readonly (readonly [
  file: string,
  operation: string,
  line: string,
  edits: Edits,
])[] = [
  [
    "raft.ts",
    "chan send",
    "chan().send",
    { [TS_STOP]: `${TS_STOP}\nif (this.#role === "candidate") await chan().send(1);` },
  ],
  [
    "raft.ts",
    "chan receive",
    "chan().recv",
    { [TS_STOP]: `${TS_STOP}\nif (this.#commitIndex > 1) await chan().recv();` },
  ],
  [
    "raft.ts",
    "select",
    "const offer",
    { [TS_STOP]: `${TS_STOP}\nif (this.#role === "leader") await this.propose("");` },
  ],
  [
    "raft.threads.ts",
    "Lock.acquire",
    "// again",
    { [TS_MESSAGE]: `${TS_MESSAGE}\nawait this.#lock.acquire(); // again` },
  ],
  [
    "raft.threads.ts",
    "Thread.join",
    "[1].join",
    { [TS_MESSAGE]: `${TS_MESSAGE}\nif (this.#role === "leader") await this.#threads[1].join();` },
  ],
  [
    "raft.go",
    "chan send",
    "client <- false",
    { "make(chan bool, 1)": "make(chan bool)", "client <- true": "go func() { client <- true }()" },
  ],
  [
    "raft.go",
    "select",
    "proposal{}",
    { "n.append(noOp)": "select { case n.proposals <- proposal{}: case <-n.stopping: }" },
  ],
  [
    "raft.go",
    "select",
    "// then sends",
    {
      "n.append(noOp)":
        "select { case n.proposals <- proposal{}: case <-n.stopping: } // then sends\nn.append(noOp)",
    },
  ],
  ["raft.go", "chan send", "make(chan int)", { [GO_APPLY]: "go func() { make(chan int) <- 1 }()" }],
  ["raft.go", "chan receive", "<-n.timer.C // before", { " && len(n.timer.C) > 0": "" }],
  [
    MUTEX,
    "sync.Mutex.Lock",
    "// again",
    { "n.append(command)": "n.append(command)\nn.mutex.Lock() // again" },
  ],
  [
    MUTEX,
    "chan send",
    "n.timerChanged <- struct{}{} //",
    { "\t\tn.wakeTimer()": "for range 3 { n.timerChanged <- struct{}{} //\n}" },
  ],
  [
    "raft.py",
    "Lock.acquire",
    "# again",
    { "self.append(command)": "self.lock.acquire()  # again" },
  ],
  [
    "raft.py",
    "SimpleQueue.get",
    "committed.get()",
    { "self.append(command)": "self.append(command); committed.get()" },
  ],
  [
    "raft.py",
    "Thread.join",
    "[1].join",
    { "self.stopping = True": "self.stopping = True; self.threads[1].join()" },
  ],
];
