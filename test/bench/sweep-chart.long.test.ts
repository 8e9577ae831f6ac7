// The lines in the chart of a sweep.

import { parseHTML } from "linkedom";
import { describe, expect, it } from "vitest";
import { chartsOf } from "../../bench/report/document/document.ts";
import { runDocument } from "../../bench/report/run-page.ts";
import { raft, syntheticRun } from "./synthetic-run.ts";

describe("a chart", () => {
  async function linesOf(options: Record<string, string>) {
    const [chart] = chartsOf(
      runDocument([(await syntheticRun(await raft({ ...options, only: "throughput" }))).findings]),
    );
    return [
      ...parseHTML(chart?.svg ?? "").document.querySelectorAll("g[stroke-linejoin][fill=none]"),
    ].map((line) => ({
      colour: line.getAttribute("stroke"),
      xs: [...(line.querySelector("path")?.getAttribute("d") ?? "").matchAll(/[ML]([\d.]+)/g)].map(
        ([, x]) => Number(x),
      ),
    }));
  }

  it.each([
    ["3,5,11", 1 / 4],
    ["1,10,100", 1 / 2],
  ])("places the nodes %s to scale", async (nodes, share) => {
    const [first = 0, middle = 0, last = 0] = (await linesOf({ nodes }))[0]?.xs ?? [];
    expect((middle - first) / (last - first)).toBeCloseTo(share);
  });

  it("keeps the colour of a program, whatever else is drawn", async () => {
    const lines = [
      ...(await linesOf({ nodes: "3,5,7", clients: "1,2" })),
      ...(await linesOf({ nodes: "3,5", peers: "threads-event-loop" })),
    ];
    expect(lines.map(({ colour }) => colour)).toEqual(
      ["go", "threads", "go", "threads", "threads"].map((name) => `var(--${name})`),
    );
  });
});
