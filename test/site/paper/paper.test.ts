// The whole paper, from made-up results and the real sources.

import { describe, expect, it } from "vitest";
import { medianTables } from "../../../bench/figures/elections.ts";
import { chartsOf, type Document } from "../../../site/document/document.ts";
import { toMarkdown } from "../../../site/document/markdown.ts";
import { garbageInWords } from "../../../site/paper/chapters/results-full-raft.ts";
import { winnersInWords } from "../../../site/paper/chapters/results-timing.ts";
import { paperOf } from "../../../site/paper/paper.ts";
import { readReferenceRun } from "../../../site/reference-run.ts";
import { materialOf, type Outcomes, type RunOptions, resultsOf } from "../../measure/results.ts";

const real = await materialOf({});

async function paper(found: Outcomes, options: RunOptions = {}): Promise<Document> {
  return paperOf({ ...real, results: await resultsOf(found, options) });
}

function textOf(document: Document): string {
  return toMarkdown(document, (name) => `charts/${name}.svg`);
}

const figures: Outcomes = {
  "channels/ping-pong": { "ours-generator": [100, 101, 102], "go-1": [200, 201, 202] },
  "channels/memory": { "ours-generator": [500, 500, 500], "go-1": [2_000, 2_000, 2_000] },
};

describe("the paper", () => {
  it("has all chapters, and no section is empty", async () => {
    const document = await paper(figures);
    const chapters = document.blocks.flatMap((block) =>
      block.kind === "heading" && block.level === 2 ? [block.text] : [],
    );
    expect(chapters).toEqual([
      "Motivation",
      "The Raft cluster",
      "Parallel processing",
      "The Raft cluster implemented",
      "Results",
      "Conclusion",
      "How it was measured",
      "Appendix: the libraries",
      "Sources",
    ]);
    for (const [i, block] of document.blocks.entries()) {
      const next = document.blocks[i + 1];
      if (block.kind !== "heading") continue;
      const deeper = next?.kind === "heading" && next.level > block.level;
      expect(deeper || (next !== undefined && next.kind !== "heading"), block.text).toBe(true);
    }
  });

  it("claims nothing about speed without results", async () => {
    const document = await paper({});
    const unlisted = document.blocks.filter(({ kind }) => kind !== "listing" && kind !== "pair");
    const text = textOf({ ...document, blocks: unlisted });
    expect(text).toContain("## Conclusion");
    expect(text).not.toMatch(/\dx the speed|times as fast|% (faster|slower)|undefined|NaN/);
  });

  it("quotes at most 18 lines of source at a time", async () => {
    const document = await paper({});
    const listings = document.blocks.flatMap((block) =>
      block.kind === "pair" ? block.listings : [],
    );
    expect(listings.length).toBeGreaterThan(8);
    for (const { title, source } of listings) {
      expect(source.split("\n").length, title).toBeLessThanOrEqual(18);
    }
  });

  it.each([
    [8, /Go with channels is about 8\.0 times as fast as one in Python/],
    [0.5, /Go with channels is 50% slower than one in Python/],
  ])(
    "answers before its first chapter, from the results: Python takes %d times as long",
    async (python, says) => {
      const document = await paper({
        "small-raft/commit-throughput": { go: [1], python: [python], csp: [2], threads: [2] },
        "cores/computation": { go: [19], "go-2": [10], python: [8], "python-2": [10] },
      });
      const [first = ""] = textOf(document).split(/^## /m);
      expect(first).toMatch(says);
      expect(first).toMatch(
        /equally long.*harder to understand.*larger clusters.*channels are about as fast as a lock in TypeScript.*\| Channels \| Lock \|/s,
      );
      expect(first).not.toMatch(/second core|two cores/);
      expect(textOf(document)).toMatch(
        /Counting primes.*: Go 1\.90x .*, Python with the GIL 0\.80x /,
      );
    },
  );

  it("advises on speed only if the results bear it out", async () => {
    const textWith = async (mutex: number) =>
      textOf(
        await paper({
          "small-raft/commit-throughput": {
            go: [1],
            "go-mutex": [mutex],
            python: [8],
            "python-queue": [8],
          },
        }),
      );
    expect(await textWith(1.1)).toContain("choose the runtime");
    expect(await textWith(7)).not.toContain("choose the runtime");
  });

  it("says how small a part of a node its figures about the full Rafts describe", async () => {
    expect(textOf(await paper({}))).toMatch(
      /only the \d\d% of a node's lines.*7 goroutines, or 9 threads/s,
    );
  });

  it("shows a loss against a library outside of the folded parts", async () => {
    const { blocks } = await paper({ "parallel/call-64": { "lib-port": [1], "ours-async": [4] } });
    const drawn = chartsOf({ blocks: blocks.filter(({ kind }) => kind !== "folded") });
    expect(drawn.at(-1)?.description).toBe("Call-64: lib-port 1 ns, ours-async 4 ns.");
  });

  it("has the small Raft by idiom and language, even without Go", async () => {
    const go = { kind: "not installed", what: "Go", debian: "golang" } as const;
    const text = textOf(
      await paper({ "small-raft/commit-latency": { csp: [1], threads: [2], go, python: [4] } }),
    );
    expect(text).toContain(
      "| Go | not installed |  |  |\n| TypeScript | 1 ns | 2 ns | 2.0x |\n| Python |  | 4 ns |  |",
    );
    expect(text.match(/^\| \w+, (channels|lock) \| \d{3} \| \d,\d{3} \|/gm)).toHaveLength(5);
  });

  it("shows what the rules and each kind of thread add to the time of a commit", async () => {
    const rates = Object.entries({
      "go-rules": 2,
      "go-mutex": 5,
      "go-os-threads": 20,
      "python-rules": 8,
      "python-asyncio": 25,
      python: 40,
    }).map(([name, microseconds]) => [name, [1e6 / microseconds]]);
    const found = { "small-raft/commit-throughput": Object.fromEntries(rates) };
    expect(textOf(await paper(found, { unit: "1/s", better: "higher" }))).toMatch(
      /rules alone.*Go is about 4\.0 times as fast as Python.*Go then adds 3 µs.*Python 32 µs.*\| Rules alone \| 2\.0 \| 8\.0 \|\n.* 5\.0 \| 25\.0 \|\n.* 20\.0 \| 40\.0 \|/s,
    );
  });

  it("names wins, losses and ties against etcd alike", async () => {
    const against = (ours: number) => ({ "csp-event-loop": [ours], "etcd-raft": [2] });
    const document = await paper({
      "raft/throughput-1-clients": against(3),
      "raft/commit-throughput": against(2),
      "raft/throughput-4096-clients": against(1),
    });
    expect(textOf(document)).toContain(
      "Ours is faster with 4,096 clients. etcd's is faster with 1 client. There is no winner with 256 clients.",
    );
  });

  it("says when a win is narrow", async () => {
    const document = await paper({
      "raft/commit-throughput": { "csp-event-loop": [102], "etcd-raft": [100] },
    });
    expect(textOf(document)).toContain("etcd's is faster with 256 clients (by less than 5%).");
  });

  it("counts the cases of the most common outcome, if they are many", async () => {
    const against = (ours: number) => ({ "csp-event-loop": [ours], "etcd-raft": [2] });
    const losses = {
      "raft/throughput-1-clients": against(3),
      "raft/commit-throughput-few": against(3),
      "raft/commit-throughput": against(3),
    };
    expect(textOf(await paper(losses))).toContain("etcd's is faster in all 3 cases.");
    expect(
      textOf(await paper({ ...losses, "raft/throughput-4096-clients": against(1) })),
    ).toContain("Ours is faster with 4,096 clients. etcd's is faster in the other 3 cases.");
  });

  it.each([
    [2, true],
    [1.9, true],
    [1, false],
  ])("puts a lead down to garbage only if more memory reduces it: %d", async (tuned, isSaid) => {
    const twins = (ours: number) => ({ "csp-event-loop": [ours], "threads-event-loop": [2] });
    const { suites } = await resultsOf({
      "raft/throughput-4096-clients": twins(1),
      "raft/throughput-4096-clients-tuned-gc": twins(tuned),
    });
    expect(garbageInWords({ suites }) !== undefined).toBe(isSaid);
  });

  it("counts each idiom's wins in latency under load", async () => {
    const twins = (ours: number) => ({ "csp-event-loop": [ours], "threads-event-loop": [2] });
    const { suites } = await resultsOf({
      "load/a": twins(2),
      "load/b": twins(1),
      "load/c": twins(3),
      "load/d": twins(4),
    });
    const rows = suites.flatMap((suite) => suite.rows.map((row) => ({ ...row, metric: "p99" })));
    expect(winnersInWords(rows, "p99", "p99")).toBe(
      "Goroutines have the lower p99 at 1 of 4 rates. Threads have the lower p99 at 2 of 4 rates.",
    );
    expect(winnersInWords(rows.slice(0, 1), "p99", "p99")).toMatch(/^Neither/);
  });

  it("has the published medians that its text on Figure 16 describes", () => {
    const rows = readReferenceRun().suites.find(({ name }) => name === "elections")?.rows ?? [];
    const ratioAt = (longest: number) => {
      const cells = medianTables(rows)[0]?.rows.find(([range]) => range === `150-${longest}`) ?? [];
      const [, theirs = 0, ours = 0] = cells.map((cell) =>
        Number((cell as string).replace(/\D/g, "")),
      );
      return ours / theirs;
    };
    for (const longest of [151, 155]) expect(ratioAt(longest)).toBeGreaterThanOrEqual(2);
    for (const longest of [175, 200, 300]) expect(ratioAt(longest)).toBeCloseTo(1, 1);
  });

  it("names the idiom's largest effect in its conclusion", async () => {
    const document = await paper({
      "small-raft/commit-throughput": { go: [5], "go-mutex": [4] },
      "small-raft/commit-latency": { go: [5], "go-mutex": [4], csp: [2], threads: [1] },
    });
    expect(textOf(document).split("## Conclusion")[1]).toContain(
      "largest effect in TypeScript with one client, where latency is 100% higher with channels",
    );
  });

  it("says before each table and chart of its published results what to see", () => {
    const { blocks } = paperOf({ ...real, results: readReferenceRun() }, "benchmarks.md");
    const at = (text: string) =>
      blocks.findIndex((block) => block.kind === "heading" && block.text === text);
    const results = blocks.slice(at("Results"), at("Conclusion"));
    const before = results.filter((_, i) =>
      ["table", "charts"].includes(results[i + 1]?.kind ?? ""),
    );
    expect(before.length).toBeGreaterThan(10);
    for (const block of before)
      expect(block).toEqual({ kind: "paragraph", text: expect.stringMatching(/.{60}/) });
  });

  it("repeats no sentence of its findings, opens with the code, and leaves etcd to the benchmarks", () => {
    const text = textOf(paperOf({ ...real, results: readReferenceRun() }, "benchmarks.md"));
    const findings = text.replace(/## Motivation.*## Results/s, "").replace(/^[|!].*|^- |\*/gm, "");
    const sentences = findings.split(/(?<=\.) |\n/).filter((each) => each.endsWith("."));
    expect(sentences).toEqual([...new Set(sentences)]);
    expect(text).toMatch(
      /\n\n- \*\*Are the programs .*\d+% more tokens.*\n- \*\*Is Go .*complexity is \d+/,
    );
    expect(text.split("## Motivation")[0]).toMatch(
      /batch .* 256 clients, .*\d commands per second/,
    );
    expect(text).not.toContain("Against etcd");
  });

  it("does not claim one core where nothing was pinned", async () => {
    const found = { "small-raft/commit-throughput": { go: [1], python: [8] } };
    expect(textOf(await paper(found))).toContain("share one core");
    expect(textOf(await paper(found, { machine: { canPin: false } }))).not.toMatch(
      /share one core|On one core/,
    );
  });

  it("lists missing results and the reasons", async () => {
    const text = textOf(
      await paper({
        "channels/ping-pong": {
          "ours-generator": [1, 1, 1],
          "go-1": { kind: "not installed", what: "Go", debian: "golang" },
          medium: { kind: "failed", reason: "wrong answer: 7" },
        },
      }),
    );
    expect(text).toContain("go-1: Go is not installed (ping-pong)");
    expect(text).toContain("medium: failed: wrong answer: 7 (ping-pong)");
    expect(text).toContain("One measurement failed");
  });

  it("says at the top and on every chart that the run was quick", async () => {
    const document = await paper(figures, { effort: "quick" });
    expect(document.blocks[0]).toMatchObject({ kind: "notice" });
    const drawn = chartsOf(document);
    expect(drawn.map(({ name }) => name)).toEqual([
      "timeline-election",
      "timeline-failover",
      "complexity-cognitive",
    ]);
    for (const { svg } of drawn) expect(svg).toContain("a quick run, which ranks nothing</text>");
    expect(textOf(document)).not.toMatch(/\dx the speed/);
  });

  it("says if the run was ended early", async () => {
    const controller = new AbortController();
    controller.abort();
    const document = await paper(figures, { signal: controller.signal });
    expect(textOf(document)).toContain("The run was ended early.");
  });
});
