/** The conclusion: code length, code complexity, speed, and when to choose which idiom. */

import type { Totals } from "../../../src/metrics/measure.ts";
import { complexityChart } from "../../charts/complexity.ts";
import { type Block, charts, heading, list, paragraph, table } from "../../document/document.ts";
import type { Material } from "../../material.ts";
import { causeOf } from "../answer.ts";
import type { Facts } from "../facts.ts";
import { smallRafts } from "../small-raft.ts";
import { lengthInWords } from "./opening.ts";
import { speed } from "./speed.ts";

/** `notices` are warnings about the run, shown before its figures. */
export function conclusion(
  material: Material,
  facts: Facts,
  notices: readonly Block[],
): readonly Block[] {
  return [
    heading(2, "Conclusion"),
    ...notices,
    ...code(material, facts),
    ...speed(material.results, facts),
    ...choice(facts),
  ];
}

function code(material: Material, facts: Facts): readonly Block[] {
  const { files, whole } = facts.codePairs();
  if (whole === undefined) return [];
  const rows = [
    ...smallRafts(material).map(({ label, totals }) => ({
      label: `Small Raft: ${label}`,
      totals,
    })),
    { label: "Full Raft, own part: goroutines", totals: whole.go },
    { label: "Full Raft, own part: threads", totals: whole.threads },
    ...(facts.allExamples()?.rows ?? []).map(({ label, totals }) => ({
      label: `All examples: ${label}`,
      totals,
    })),
  ];
  const own = `the ${facts.ownPercent()} % of a node that each full Raft has for itself`;
  return [
    heading(3, "Code length"),
    paragraph(
      `${lengthInWords(material)} Tokens, the words and signs of the code, do not depend on its layout. The two full ` +
        `Rafts share most of a node, and only ${facts.ownPercent()} % of its lines are written in an idiom. (Counted.)`,
    ),
    codeTable(rows, { Lines: ({ lines }) => lines.source, Tokens: ({ tokens }) => tokens }),
    ...charts(`Tokens in ${own}.`, [
      complexityChart("complexity-tokens", "Tokens", files, (of) => of.tokens),
    ]),
    heading(3, "Code complexity"),
    paragraph(
      "Cognitive complexity counts each branch, and nested branches more. It counts " +
        "a whole `switch` once, which favours one large `select`. Cyclomatic complexity counts every case and every function.",
    ),
    codeTable(rows, { Cognitive: (of) => of.cognitive, Cyclomatic: (of) => of.cyclomatic }),
    ...charts(`Cognitive complexity, by SonarSource’s rules, of ${own}.`, [
      complexityChart("complexity-cognitive", "Cognitive complexity", files, (of) => of.cognitive),
    ]),
    paragraph(
      "The metrics do not show where the complexity is. With goroutines it is in one place: the `select` in " +
        "`csp/owner.ts` has a case for everything that can happen to a node. With threads each file is short, and the " +
        "difficult part is how they work together: which condition each thread waits for, who notifies it, and that every " +
        "thread checks again after it wakes. (Read in the code.)",
    ),
  ];
}

function codeTable(
  rows: readonly { readonly label: string; readonly totals: Totals }[],
  columns: Readonly<Record<string, (totals: Totals) => number>>,
): Block {
  return table(
    "Examples that a library solves in one language are left out.",
    "figures",
    ["", ...Object.keys(columns)],
    rows.map(({ label, totals }) => [
      label,
      ...Object.values(columns).map((count) => count(totals).toLocaleString("en")),
    ]),
  );
}

function choice(facts: Facts): readonly Block[] {
  const { goroutines, threads } = facts.places();
  return [
    heading(3, "When to choose which"),
    list(
      ...(causeOf(facts.suites) === "runtime"
        ? [
            "**For speed, choose the runtime.** It explains more of the difference between Go and Python than " +
              "the idiom does. (Measured.)",
          ]
        : []),
      "**Choose goroutines and channels when one component waits for many things.** A new kind of event is one more " +
        `case of a \`select\`, and one goroutine owns the state. A full node has ${goroutines} goroutines, or ${threads} ` +
        "threads that share a lock. (Read in the code.)",
      "**Choose threads and locks when callers share a little state.** A caller takes the lock and does the work " +
        "itself. It needs no request, no reply channel and no second goroutine. (Read in the code.)",
      "**For work that computes, choose what can use the cores:** Go, worker threads in TypeScript, and in Python " +
        "processes or the free-threaded build.",
    ),
  ];
}
