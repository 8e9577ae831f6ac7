// Mutation tests of the exploration of monitors: it must find a fault in each mutated copy of the code.

import { basename } from "node:path";
import { describe, expect, it } from "vitest";
import { programs } from "./monitor-programs/all.ts";
import { type Monitors, type Program, run } from "./monitors.ts";
import { mutatedCopy } from "./mutation.ts";

/** Imports the monitors from a copy in which `original` in `file` is replaced by `replacement`. */
async function mutant(file: string, original: string, replacement: string): Promise<Monitors> {
  const modules = Object.entries(await mutatedCopy(file, original, replacement));
  return Object.fromEntries(modules.map(([name, module]) => [basename(name), module])) as never;
}

interface Mutation {
  /** The program in which the fault appears. */
  readonly program: string;
  readonly file: string;
  readonly original: string;
  readonly replacement: string;
  readonly fault: RegExp;
}

const mutations: Readonly<Record<string, Mutation>> = {
  "an unlock does not wake the next waiter": {
    program: "two threads lock a mutex",
    file: "sync/mutex.ts",
    original: "  if (next !== 0) wake(words, mutex, next, DONE);",
    replacement: "",
    fault: /sleeps forever/,
  },
  "an unlock leaves the mutex free before the next waiter has it": {
    program: "two threads lock a mutex twice",
    file: "sync/mutex.ts",
    original: "words[mutex + OWNER] = next === 0 ? 0 : requesterOf(words, next);",
    replacement: "words[mutex + OWNER] = 0;",
    fault: /counted|locked/,
  },
  "a mutex stays locked by a dead thread": {
    program: "a thread dies while it holds a mutex",
    file: "sync/mutex.ts",
    original: "if (words[mutex + OWNER] !== dead) return;",
    replacement: "if (words[mutex + OWNER] === dead) return;",
    fault: /dead owner/,
  },
  "a poisoned mutex is handed to a waiter": {
    program: "a thread dies while it holds a mutex",
    file: "sync/mutex.ts",
    original: "dequeueAdmitted(words, mutex, mutex + WAITING)",
    replacement: "dequeueAdmitted(words, 0, mutex + WAITING)",
    fault: /dead owner's change/,
  },
  "the waiters of a dead thread stay in the queue": {
    program: "a thread dies while it waits for a mutex",
    file: "waiting/wait-queue.ts",
    original: "if (threadOf(words, waiter) === record) {",
    replacement: "if (false) {",
    fault: /handed to the dead/,
  },
  "only the first of several woken waiters is delivered": {
    program: "two threads wait until a third has counted down to 0",
    file: "sync/monitor.ts",
    original: "    waiter = next;\n",
    replacement: "    waiter = next & 0;\n",
    fault: /sleeps forever/,
  },
  "the second woken waiter is not linked to the first": {
    program: "two threads wait until a third has counted down to 0",
    file: "sync/monitor.ts",
    original: "else words[(words[monitor + LAST_WOKEN] as number) + NEXT] = waiter;",
    replacement: "",
    fault: /sleeps forever/,
  },
  "a woken waiter is delivered again by the next step": {
    program: "two threads lock a mutex twice",
    file: "sync/monitor.ts",
    original: "  if (waiter !== 0) words[monitor + WOKEN] = 0;\n",
    replacement: "",
    fault: /./,
  },
  "a cancelled wait stays in its queue": {
    program: "one thread cancels its wait for a mutex",
    file: "sync/monitor.ts",
    original: "    unlink(words, entryOf(waiter));\n",
    replacement: "",
    fault: /./,
  },
  "a wait is cancelled after it has ended": {
    program: "one thread cancels its wait for a mutex",
    file: "sync/monitor.ts",
    original: "const isCancelled = cancel(words, waiter);",
    replacement: "const isCancelled = cancel(words, waiter) || true;",
    fault: /./,
  },
  "a cancelled wait does not admit the waiters behind it": {
    program: "a writer cancels its wait while it blocks readers",
    file: "sync/monitor.ts",
    original: "    withdrawn(words, monitor, entryOf(waiter));\n",
    replacement: "",
    fault: /sleeps forever/,
  },
  "a reader does not wait for a writer": {
    program: "one thread writes and one reads",
    file: "sync/rwmutex.ts",
    original: "return words[rw + WRITER] !== 0 || firstOf",
    replacement: "return firstOf",
    fault: /locked/,
  },
  "a writer does not wait for readers": {
    program: "one thread writes and one reads",
    file: "sync/rwmutex.ts",
    original: "words[rw + WRITER] !== 0 || words[rw + READERS] !== 0) return",
    replacement: "words[rw + WRITER] !== 0) return",
    fault: /locked/,
  },
  "the last reader does not admit the next writer": {
    program: "one thread writes and one reads",
    file: "sync/rwmutex.ts",
    original: "  if (readers === 1) admitWriter(words, rw);",
    replacement: "",
    fault: /sleeps forever/,
  },
  "an unlocking writer admits readers and the next writer at once": {
    program: "two threads write and one reads",
    file: "sync/rwmutex.ts",
    original: "  if (words[rw + READERS] === 0) admitWriter(words, rw);",
    replacement: "  admitWriter(words, rw);",
    fault: /./,
  },
  "a small request overtakes a large one": {
    program: "three threads acquire all of a semaphore",
    file: "sync/semaphore.ts",
    original:
      "if (entry === 0 || amountOf(words, entry) > (words[sem + FREE] as number)) return DONE;",
    replacement: "if (entry === 0) return DONE;",
    fault: /./,
  },
  "a release of a semaphore admits no waiter": {
    program: "one thread acquires all of a semaphore and two acquire a part",
    file: "sync/semaphore.ts",
    original:
      "  if (limit !== NO_LIMIT) giveBack(words, sem + HOLDERS, requesterOf(words, entry), amount);\n  return serve(words, sem);",
    replacement:
      "  if (limit !== NO_LIMIT) giveBack(words, sem + HOLDERS, requesterOf(words, entry), amount);\n  return DONE;",
    fault: /sleeps forever/,
  },
  "a thread waits at a counter that is already 0": {
    program: "two threads wait until a third has counted down to 0",
    file: "sync/counter.ts",
    original: "return words[counter + COUNT] === 0 ? DONE : counter + WAITING;",
    replacement: "return counter + WAITING;",
    fault: /sleeps forever/,
  },
  "once runs the function for every early caller": {
    program: "three threads call once",
    file: "sync/once.ts",
    original: "  if (words[once + STAGE] === RUNNING) return once + WAITING;\n",
    replacement: "",
    fault: /was read/,
  },
  "a barrier admits only the last thread": {
    program: "three threads meet at a barrier",
    file: "sync/barrier.ts",
    original: "    wake(words, barrier, entry, index++);",
    replacement: "",
    fault: /sleeps forever/,
  },
  "a broken barrier does not wake its waiters": {
    program: "two threads wait at a barrier that a third aborts",
    file: "sync/barrier.ts",
    original: "  wakeAll(words, barrier, barrier + WAITING, BROKEN);",
    replacement: "",
    fault: /sleeps forever/,
  },
  "a put does not wake a waiting get": {
    program: "one thread puts and two get",
    file: "sync/queue.ts",
    original: "if (getter !== 0) wake(words, queue, getter, -cell);",
    replacement: "if (getter !== 0) store(words, queue, cell);",
    fault: /sleeps forever/,
  },
  "a get does not wake a waiting put": {
    program: "two threads put into a queue of size 1, and one gets",
    file: "sync/queue.ts",
    original: "  const putter = dequeue(words, queue + PUTTERS);\n  if (putter !== 0) {",
    replacement: "  const putter = 0;\n  if (putter !== 0) {",
    fault: /sleeps forever/,
  },
  "a put that had to wait is not counted as unfinished": {
    program: "one thread joins a queue whose tasks another completes",
    file: "sync/queue.ts",
    original:
      "    words[queue + UNFINISHED] = (words[queue + UNFINISHED] as number) + 1;\n    wake(words, queue, putter, DONE);",
    replacement: "    wake(words, queue, putter, DONE);",
    fault: /done too often|join returned too soon/,
  },
  "a reentrant lock that was acquired twice is free after one release": {
    program: "two threads acquire a reentrant lock, one of them twice",
    file: "sync/rlock.ts",
    original: "  if (words[lock + DEPTH] !== 0) return DONE;",
    replacement: "  words[lock + DEPTH] = 0;",
    fault: /counted|not owned/,
  },
  "a reentrant lock admits every thread": {
    program: "three threads acquire a reentrant lock",
    file: "sync/rlock.ts",
    original: "if (words[lock + OWNER] !== 0) return lock + WAITING;",
    replacement: "",
    fault: /counted|not owned/,
  },
  "a notify wakes one waiter too few": {
    program: "one thread waits for a condition that another makes true",
    file: "sync/condition.ts",
    original: "for (let left = amountOf(words, entry); left > 0; left--) {",
    replacement: "for (let left = amountOf(words, entry) - 1; left > 0; left--) {",
    fault: /sleeps forever|neither/,
  },
};

describe("the exploration of monitors detects that", () => {
  it.each(Object.entries(mutations))(
    "%s",
    async (_name, { program, file, original, replacement, fault }) => {
      const monitors = await mutant(file, original, replacement);
      expect(run(monitors, programs[program] as Program, "section").fault).toMatch(fault);
    },
  );
});
