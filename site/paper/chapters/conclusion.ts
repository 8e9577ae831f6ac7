/** The conclusion: code length, code complexity, speed, and when to choose which idiom. */

import type { Totals } from "../../../src/metrics/measure.ts";
import { complexityChart } from "../../charts/complexity.ts";
import {
  type Block,
  charts,
  folded,
  heading,
  list,
  paragraph,
  table,
} from "../../document/document.ts";
import type { Material } from "../../material.ts";
import { causeOf } from "../answer.ts";
import { comparedCode, type Facts } from "../facts.ts";
import { smallRafts } from "../two-by-two.ts";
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
    ...codeLength(material, facts),
    ...codeComplexity(material, facts),
    ...speed(facts),
    ...choice(facts),
  ];
}

/** Lists a metric of the four small Rafts. */
function inSmallRafts(material: Material, count: (totals: Totals) => number): string {
  const [go, csp, threads, python] = smallRafts(material).map((totals) =>
    count(totals).toLocaleString("en"),
  );
  return `${go} in Go and ${python} in Python; in TypeScript, ${csp} with goroutines and ${threads} with threads`;
}

function codeLength(material: Material, facts: Facts): readonly Block[] {
  const { files, whole } = facts.codePairs();
  if (whole === undefined) return [];
  return [
    heading(3, "Code length"),
    paragraph(
      `${lengthInWords(material)} Tokens, the words and signs of the code, do not depend on its layout. The small Raft ` +
        `has ${inSmallRafts(material, ({ tokens }) => tokens)}. (Counted.)`,
    ),
    paragraph(
      `The two full Rafts share most of a node, and only ${facts.ownPercent()} % of its lines are written in an idiom. ` +
        `${comparedCode(facts, "tokens", "tokens").join(" ")} Examples that a library solves are left out. (Counted.)`,
    ),
    ...charts(
      `Tokens in the files that each full Raft has for itself: ${facts.ownPercent()} % of a node.`,
      [complexityChart("complexity-tokens", "Tokens", files, (of) => of.tokens)],
    ),
  ];
}

function codeComplexity(material: Material, facts: Facts): readonly Block[] {
  const { files, whole } = facts.codePairs();
  const examples = facts.allExamples();
  if (whole === undefined) return [];
  return [
    heading(3, "Code complexity"),
    paragraph(
      "Cognitive complexity counts each branch, and nested branches more. That of the small Raft is " +
        `${inSmallRafts(material, ({ cognitive }) => cognitive)}. ` +
        `${comparedCode(facts, "cognitive", "points").join(" ")} (Counted.)`,
    ),
    paragraph(
      "It counts a whole `switch` once, which favours one large `select`. Cyclomatic complexity " +
        `counts every case and every function. ${comparedCode(facts, "cyclomatic", "points of it").join(" ")} (Counted.)`,
    ),
    ...charts(
      `Cognitive complexity, by SonarSource’s rules, of the same ${facts.ownPercent()} % of a node.`,
      [
        complexityChart(
          "complexity-cognitive",
          "Cognitive complexity",
          files,
          (of) => of.cognitive,
        ),
      ],
    ),
    paragraph(
      "The metrics do not show where the complexity is. With goroutines it is in one place: the `select` in " +
        "`csp/owner.ts` has a case for everything that can happen to a node. With threads each file is short, and the " +
        "difficult part is how they work together: which condition each thread waits for, who notifies it, and that every " +
        "thread checks again after it wakes. (Read in the code.)",
    ),
    folded(
      "All code metrics",
      codeTable("The part of a full node that differs between the idioms.", [
        { label: "goroutines", totals: whole.go },
        { label: "threads", totals: whole.threads },
      ]),
      ...(examples === undefined
        ? []
        : [codeTable("All examples together, by program.", examples.rows)]),
    ),
  ];
}

function codeTable(
  caption: string,
  rows: readonly { readonly label: string; readonly totals: Totals }[],
): Block {
  return table(
    caption,
    "figures",
    ["", "lines", "tokens", "functions", "cyclomatic", "cognitive", "nesting"],
    rows.map(({ label, totals }) => {
      const { lines, tokens, functions, cyclomatic, cognitive, nesting } = totals;
      const figures = [lines.source, tokens, functions, cyclomatic, cognitive, nesting];
      return [label, ...figures.map((figure) => figure.toLocaleString("en"))];
    }),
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
