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
      "Two languages differ in much more than their concurrency: compilers, libraries, programmers. So one Raft " +
        "cluster is written twice here in one language, TypeScript: once with goroutines, channels and `select` as in " +
        "Go, once with threads, locks and conditions as in Python. Both versions share the Raft rules, the storage and " +
        "the network; only the concurrency differs. A small Raft in Go, in Python and in both idioms of TypeScript " +
        "then separates the idiom from the language. Each " +
        "figure says where it comes from: *counted* in the code, *measured* in the run described below, or *read in " +
        "the code* that is quoted.",
    ),
  ];
}
