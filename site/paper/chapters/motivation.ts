/** The first chapter: the question, and why both sides are written in one language. */

import { type Block, heading, paragraph } from "../../document/document.ts";

export function motivation(): readonly Block[] {
  return [
    heading(2, "Motivation"),
    paragraph(
      "Lukas Kiederle's paper [Compare Go Parallel Programming with Python](https://github.com/LukasKiederle/seminar-compare-go) " +
        "asks how a cluster written with goroutines differs from one written with threads. Its last chapters are " +
        "headings without text; this page keeps the headings and adds the text.",
    ),
    paragraph(
      "Two languages differ in much more than their concurrency: compilers, libraries, programmers. So the **small " +
        "Raft**, a whole cluster in one file, is written four times: in Go, in Python, and in TypeScript in both idioms. " +
        "One idiom is Go's, with goroutines, channels and `select`. The other is Python's, with threads, locks and " +
        "conditions. The **full Raft** adds disks, snapshots and changes of members. It is written twice, in TypeScript.",
    ),
    paragraph(
      "Each figure says where it comes from: *counted* in the code, *measured* in the run described below, or *read in " +
        "the code* that is quoted.",
    ),
  ];
}
