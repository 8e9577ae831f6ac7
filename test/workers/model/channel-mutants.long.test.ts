// Mutation tests of the exploration of channels: it must find a fault in each mutated copy of the code.

import { describe, expect, it } from "vitest";
import { programs } from "./channel-programs.ts";
import { type Protocol, run } from "./channels.ts";
import { mutatedCopy } from "./mutation.ts";

const modules = [
  "channel/channel",
  "channel/select",
  "sync/monitor",
  "waiting/parker",
  "waiting/shared-waiter",
  "waiting/thread",
];

/** Imports the protocol from a copy in which `original` in `file` is replaced by `replacement`. */
async function mutant(file: string, original: string, replacement: string): Promise<Protocol> {
  const copy = await mutatedCopy(file, original, replacement);
  return Object.assign({}, ...modules.map((name) => copy[name])) as Protocol;
}

/** Returns the first fault that any of the programs reveals. */
function firstFault(protocol: Parameters<typeof run>[0]): string | null {
  for (const [name, program] of Object.entries(programs)) {
    const { fault } = run(protocol, program, "section");
    if (fault !== null) return `${name}: ${fault}`;
  }
  return null;
}

interface Mutation {
  readonly file: string;
  readonly original: string;
  readonly replacement: string;
  readonly fault: RegExp;
}

const lostWakeUp = /sleeps on what was delivered to it/;

const mutations: Readonly<Record<string, Mutation>> = {
  "the waker clears the flag of the sleeper before it notifies": {
    file: "waiting/parker.ts",
    original: "head === 0 && Atomics.load(words, thread + ASLEEP) !== 0",
    replacement: "head === 0 && Atomics.exchange(words, thread + ASLEEP, 0) !== 0",
    fault: lostWakeUp,
  },
  "the waker checks whether the thread sleeps before it delivers": {
    file: "waiting/parker.ts",
    original: "    const head = Atomics.load(words, thread + READY);",
    replacement:
      "    const asleep = Atomics.load(words, thread + ASLEEP); const head = Atomics.load(words, thread + READY); if (asleep === 0) { words[waiter + NEXT] = head; if (Atomics.compareExchange(words, thread + READY, head, waiter) === head) return; continue; }",
    fault: lostWakeUp,
  },
  "a thread sets its flag only after its last check for deliveries": {
    file: "waiting/parker.ts",
    original: `  Atomics.store(words, thread + ASLEEP, 1);
  return Atomics.load(words, thread + READY) === 0;`,
    replacement: `  const empty = Atomics.load(words, thread + READY) === 0;
  Atomics.store(words, thread + ASLEEP, 1);
  if (empty) Atomics.wait(words, thread + ASLEEP, 1);
  return empty;`,
    fault: /sleeps forever/,
  },
  "a waiter is delivered without a compare-and-swap of the list": {
    file: "waiting/parker.ts",
    original:
      "if (Atomics.compareExchange(words, thread + READY, head, waiter) !== head) continue;",
    replacement: "Atomics.store(words, thread + READY, waiter);",
    fault: /./,
  },
  "a close does not wake waiting receivers": {
    file: "channel/channel.ts",
    original: "  wakeAll(words, ch, ch + RECEIVERS, CLOSED);",
    replacement: "",
    fault: /still waits/,
  },
  "a close wakes only the first waiter": {
    file: "sync/monitor.ts",
    original: "  else words[(words[monitor + LAST_WOKEN] as number) + NEXT] = waiter;\n",
    replacement: "",
    fault: /still waits/,
  },
  "a case completes without a compare-and-swap": {
    file: "waiting/shared-waiter.ts",
    original: "return Atomics.compareExchange(words, waiter + STATE, ARMED, state) === ARMED;",
    replacement: "return Atomics.exchange(words, waiter + STATE, state) !== -7;",
    fault: /./,
  },
  "the other cases of a select stay in their queues": {
    file: "channel/select.ts",
    original: "  leaveSelect(t, waiter, cases, winner);",
    replacement: "",
    fault: /./,
  },
  "a cancelled select stays in its queues": {
    file: "channel/select.ts",
    original: "    if (index === winner || !enter(t, monitor)) return;",
    replacement: "    if (winner < 0 || index === winner || !enter(t, monitor)) return;",
    fault: /./,
  },
  "a select checks its channels without holding all their locks": {
    file: "channel/select.ts",
    original: "    arm(words, waiter, t.record, cases.length);",
    replacement:
      "    for (const each of monitors) leave(words, each); for (const each of monitors) enter(t, each); arm(words, waiter, t.record, cases.length);",
    fault: /both sleep|sleeps though/,
  },
  "a case on a local channel completes without claiming the wait": {
    file: "channel/select.ts",
    original: "  return cancel(t.words, waiter);",
    replacement: "  cancel(t.words, waiter); return true;",
    fault: /./,
  },
  "a cancelled wait stays in its queue": {
    file: "sync/monitor.ts",
    original: "    unlink(words, entryOf(waiter));\n",
    replacement: "",
    fault: /./,
  },
  "a wait is cancelled without checking whether it has ended": {
    file: "waiting/shared-waiter.ts",
    original: "return Atomics.compareExchange(words, waiter + STATE, ARMED, CANCELLED) === ARMED;",
    replacement: "Atomics.store(words, waiter + STATE, CANCELLED); return true;",
    fault: /./,
  },
  "a receive does not move a waiting sender's value into the buffer": {
    file: "channel/channel.ts",
    original: "    copyValue(words, ch, sender + VALUE, nextFree(words, ch));\n",
    replacement: "",
    fault: /in the buffer/,
  },
  "a select takes its locks in the order of its cases": {
    file: "channel/select.ts",
    original: ".sort((a, b) => a - b)",
    replacement: "",
    fault: /lock/,
  },
};

describe("the exploration of channels detects that", () => {
  it.each(Object.entries(mutations))(
    "%s",
    async (_name, { file, original, replacement, fault }) => {
      expect(firstFault(await mutant(file, original, replacement))).toMatch(fault);
    },
  );
});
