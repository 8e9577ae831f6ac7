/** The conclusion: what the results show, and when to choose which idiom. */

import { type Block, escaped, heading, list } from "../../document/document.ts";
import type { Material } from "../../material.ts";
import { causeOf } from "../answer.ts";
import type { Facts } from "../facts.ts";
import { largestEffectInWords } from "./results-small-raft.ts";

export function conclusion(material: Material, facts: Facts): readonly Block[] {
  const { goroutines, threads } = facts.places();
  const speed = [
    causeOf(facts.suites) === "runtime"
      ? "**For speed, choose the runtime.** It explains more of the difference between Go and Python than the idiom does."
      : "",
    escaped(largestEffectInWords(material.results)),
  ];
  const findings = [
    speed.filter(Boolean).join(" "),
    "**Goroutines and channels suit a component that waits for many things.** A new kind of event is one more " +
      `case of a \`select\`, and one goroutine owns the state. A full node has ${goroutines} goroutines, or ${threads} ` +
      "threads that share a lock, counting the one that starts the others.",
    "**Threads and locks suit callers that share a little state.** A caller takes the lock and does the work " +
      "itself, without a round trip to an owner.",
    "**For CPU-bound work, choose a runtime that uses several cores:** Go, worker threads in TypeScript, or Python without the GIL.",
  ];
  return [heading(2, "Conclusion"), list(...findings.filter(Boolean))];
}
