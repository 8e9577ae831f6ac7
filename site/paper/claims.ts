/** Kiederle's three conclusions, each with our measurement. Invariant: each verdict follows from the figures beside it. */

import { limitIn, whole } from "../../bench/figures/scale.ts";
import type { Run } from "../../src/measure/results.ts";
import type { Material } from "../material.ts";
import { ownOrPublished } from "../reference-run.ts";
import { countOf } from "./small-raft.ts";

/** Counts within this factor of each other are about equal. */
const EQUAL = 1.1;
/** A limit is much larger from this factor on. */
const MUCH = 2;

export function claimsInWords(material: Material): readonly string[] {
  const [go, python] = ["raft.go", "raft.py"].map((file) => countOf(material, file));
  const counted =
    go === undefined || python === undefined
      ? []
      : [
          lengthClaim(go.tokens / python.tokens, go.lines.source / python.lines.source),
          `Is Go a little harder to understand? We cannot tell. Cognitive complexity is ${go.cognitive} in Go and ${python.cognitive} in Python, but such metrics do not measure understanding.`,
        ];
  return [...counted, scaleClaim(material.results)];
}

/** Both arguments are Go's count divided by Python's. */
export function lengthClaim(tokens: number, lines: number): string {
  const ties = [tokens, lines].filter((ratio) => Math.max(ratio, 1 / ratio) <= EQUAL);
  const change = (ratio: number): string =>
    `${Math.round(100 * Math.abs(ratio - 1))}% ${ratio < 1 ? "fewer" : "more"}`;
  return `Are the programs about equally long? ${["No", "Roughly", "Yes"][ties.length]}. Go has ${change(tokens)} tokens than Python, and ${change(lines)} lines.`;
}

export function scaleClaim(run: Run): string {
  const { rows, label } = ownOrPublished(run, "scale");
  const [goNodes, pythonNodes, goClusters, pythonClusters] = [
    "one-cluster",
    "many-clusters",
  ].flatMap((row) => ["go", "python"].map((name) => limitIn(rows, row, name)?.held));
  if (!goNodes || !pythonNodes || !goClusters || !pythonClusters)
    return "Can Go run much larger clusters? This run does not tell; the benchmark suite “scale” measures it.";
  const [mutex, queue] = ["go-mutex", "python-queue"].map(
    (name) => limitIn(rows, "one-cluster", name)?.held,
  );
  const other =
    mutex && queue
      ? ` The idiom matters too: Go with a mutex holds ${whole(mutex)} nodes, and Python with a queue ${whole(queue)}.`
      : "";
  const wins = [goNodes / pythonNodes, goClusters / pythonClusters].filter(
    (ratio) => ratio >= MUCH,
  );
  return (
    `${label}Can Go run much larger clusters? ${["No", "Partly", "Yes"][wins.length]}. One process holds a cluster of ${whole(goNodes)} nodes in Go and ` +
    `${whole(pythonNodes)} in Python, or ${whole(goClusters)} three-node clusters against ${whole(pythonClusters)}.${other}`
  );
}
