// The whole paper, from made-up results and the real sources.

import { describe, expect, it } from "vitest";
import { chartsOf, type Document } from "../../../site/document/document.ts";
import { toMarkdown } from "../../../site/document/markdown.ts";
import { paperOf } from "../../../site/paper/paper.ts";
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
      "Conclusion",
      "How it was measured",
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
    expect(text).not.toMatch(/ (x|times) as (fast|slow)|undefined|NaN/);
  });

  it("states in a heading which subject was faster", async () => {
    const won = textOf(await paper(figures));
    expect(won).toContain(
      "### Ping-pong over two channels: goroutine-kit’s generators 2 times as fast as Go on one core",
    );
    const lost = textOf(
      await paper({
        "channels/ping-pong": { "ours-generator": [300, 300, 300], "go-1": [200, 200, 200] },
      }),
    );
    expect(lost).toContain("Go on one core 1.5 times as fast as goroutine-kit’s generators");
  });

  it("names no winner if the results are too noisy, but lists the comparison", async () => {
    const text = textOf(
      await paper({
        "channels/ping-pong": { "ours-generator": [90, 100, 210], "go-1": [100, 100, 100] },
      }),
    );
    expect(text).toContain("### Ping-pong over two channels: undecided between");
    expect(text).toMatch(/\| ping-pong \| ours-generator \| too noisy to compare with go-1/);
  });

  it("explains a difference only if the results show it", async () => {
    const row = "channels/select-2";
    const why = "Go has to lock both channels";
    const ours = { "ours-generator": [100, 100, 100] };
    expect(textOf(await paper({ [row]: { ...ours, "go-1": [300, 300, 300] } }))).toContain(why);
    expect(textOf(await paper({ [row]: { ...ours, "go-1": [50, 50, 50] } }))).not.toContain(why);
    expect(textOf(await paper({ [row]: { ...ours, "go-1": [90, 100, 110] } }))).not.toContain(why);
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
    [[50], "goroutines 2 times as fast"],
    [[100], "the same speed"],
    [[300], "threads 3 times as fast"],
    [[50, 100, 200], "speed: undecided"],
  ])("begins with the verdict and its conditions: %j against 100 is %s", async (samples, says) => {
    const document = await paper({
      "raft/commit-throughput": { "csp-event-loop": samples, "threads-event-loop": [100] },
    });
    const text = textOf({ ...document, blocks: document.blocks.slice(0, 2) });
    expect(text).toContain(`- **${says}**`);
    expect(text).toMatch(
      /(more|less|as much) complexity in Raft, .*(more|less|as much) in the examples/,
    );
    expect(text).toContain("6 goroutines, or 9 threads");
    expect(text).toMatch(
      /3 nodes .* one process, with no disk or network.*cooperative.* \d\d % of a node.*bypasses the writer/,
    );
  });

  it("shows a loss that has no chart outside of the folded parts", async () => {
    const document = await paper({
      "parallel/call-64": { "message-port": [1], "ours-async": [3] },
    });
    const blocks = document.blocks.filter(({ kind }) => kind !== "folded");
    expect(textOf({ ...document, blocks })).toContain(
      "**Worker threads against MessagePort.** Slower: call-64 (3 x).",
    );
  });

  it("has the small Raft by idiom and language, even without Go", async () => {
    const go = { kind: "not installed", what: "Go", debian: "golang" } as const;
    const text = textOf(
      await paper({ "small-raft/latency": { csp: [1], threads: [2], go, python: [4] } }),
    );
    expect(text).toContain("| language | Go | TypeScript | TypeScript | Python |");
    expect(text).toContain(
      "| idiom | goroutines | goroutines | threads | threads |\n| latency | not installed | 1 ns | 2 ns | 4 ns |",
    );
    expect(text).toMatch(/\| lines of code( \| \d{3}){4} \|/);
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
    expect(drawn.length).toBeGreaterThan(3);
    for (const { svg } of drawn) expect(svg).toContain("a quick run, which ranks nothing</text>");
    expect(textOf(document)).not.toMatch(/ (x|times) as (fast|slow)/);
  });

  it("says if the run was ended early", async () => {
    const controller = new AbortController();
    controller.abort();
    const document = await paper(figures, { signal: controller.signal });
    expect(textOf(document)).toContain("The run was ended early.");
  });
});
