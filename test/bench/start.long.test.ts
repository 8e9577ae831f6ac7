// `npm start`: its arguments, and a quick run of one row.

import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, describe, expect, it, vi } from "vitest";
import { start } from "../../scripts/start.ts";
import type { ResultSet } from "../../src/tools/benchmark/results.ts";
import { withCurrentNames } from "../../src/tools/benchmark/saved-names.ts";
import { runCaptured } from "../run-captured.ts";
import { folderWith } from "../temporary-folder.ts";

const folder = mkdtempSync(join(tmpdir(), "goroutine-kit-compare-"));
afterAll(() => rmSync(folder, { recursive: true }));

function run(args: readonly string[], interrupted = new AbortController().signal) {
  return runCaptured((output) =>
    start(args, { ...output, isTerminal: false, width: 80, interrupted }),
  );
}

describe("npm start", () => {
  it.each([
    { args: ["--quick", "--full"], says: "--quick and --full cannot be combined" },
    {
      args: ["--only", "chanels"],
      says: '--only: unknown name "chanels"; did you mean channels?',
    },
    { args: ["--only", "channels/ping"], says: '--only: unknown name "channels/ping"' },
    { args: ["--rounds", "0"], says: '--rounds must be a positive integer, but got "0"' },
    { args: ["--reference", "--full"], says: "--reference and --full cannot be combined" },
    { args: ["extra"], says: "extra" },
  ])("refuses $args and says why", async ({ args, says }) => {
    const { status, out, err } = await run(args);
    expect({ status, out }).toEqual({ status: 2, out: "" });
    expect(err).toContain(says);
    expect(err).toMatch(err.includes("unknown") ? /^.*\n$/ : "usage: npm start");
  });
});

it("refuses a folder with the user's paper before it measures anything", async () => {
  const thesis = folderWith({ "paper.md": "mine" });
  const { status, out, err } = await run(["--quick", "--only", "threading/lock", "--out", thesis]);
  expect([status, out, readFileSync(join(thesis, "paper.md"), "utf8")]).toEqual([2, "", "mine"]);
  expect(err).toContain("refusing to overwrite paper.md");
});

it("looks for a relative --out in the caller's folder", async () => {
  vi.stubEnv("INIT_CWD", folderWith({ "paper.md": "mine" }));
  const ended = run(["--quick", "--only", "threading/lock", "--out", "."]);
  const { err } = await ended.finally(vi.unstubAllEnvs);
  expect(err).toContain("refusing to overwrite paper.md");
});

describe("a quick run", () => {
  it("prints only the number of correct answers, and labels its report as a quick run", async () => {
    const out = join(folder, "quick");
    const ended = await run(["--quick", "--only", "threading/lock", "--out", out]);
    expect(ended.err).toBe("");
    expect(ended.status).toBe(0);
    expect(ended.out.match(/^== .*/gm)).toEqual(["== Summary"]);
    expect(ended.out).toContain("\nAll 2 programs gave the right answer.\n\nReport: file:///");
    const results = withCurrentNames<ResultSet>(
      JSON.parse(readFileSync(join(out, "results.json"), "utf8")),
    );
    expect(results.runLength).toBe("quick");
    for (const page of ["paper.html", "paper.md"]) {
      expect(readFileSync(join(out, page), "utf8")).toContain(
        "A quick run: every program ran once",
      );
    }
    const links = [
      ...readFileSync(join(out, "paper.md"), "utf8").matchAll(/\]\((?!https:|#)(\S+?)\)/g),
    ];
    const base = pathToFileURL(join(out, "paper.md"));
    expect(links.length).toBeGreaterThan(5);
    expect(
      links.map(([, target = ""]) => target).filter((target) => !existsSync(new URL(target, base))),
    ).toEqual([]);
    const pages = [
      ...readFileSync(join(out, "paper.html"), "utf8").matchAll(/<a href="((?!https:|#).+?)"/g),
    ];
    expect(pages.map(([, target]) => target)).toContain("examples/10-raft.html");
    for (const [, target = ""] of pages) {
      const html = readFileSync(join(out, target), "utf8");
      const isOnPage = (href: string) => href[0] === "#" && html.includes(` id="${href.slice(1)}"`);
      const hrefs = [...html.matchAll(/<a [^>]*href="((?!https:)[^"]*)"/g)];
      expect(hrefs.map(([, href = ""]) => href).filter((href) => !isOnPage(href))).toEqual([
        "../paper.html",
      ]);
    }
    expect(existsSync(join(out, "charts", "timeline-election.svg"))).toBe(true);
  }, 60_000);

  it("prints only JSON with --json", async () => {
    const out = join(folder, "json");
    const ended = await run(["--quick", "--json", "--only", "threading/lock", "--out", out]);
    expect(ended.status).toBe(0);
    const { suites } = withCurrentNames<ResultSet>(JSON.parse(ended.out));
    expect(suites.map(({ rows }) => rows.map(({ name }) => name))).toEqual([["lock"]]);
    expect(ended.err).toContain("Report: ");
  }, 60_000);
});

describe("an interrupted run", () => {
  it("writes a report that says so, and exits with status 130", async () => {
    const controller = new AbortController();
    controller.abort();
    const out = join(folder, "early");
    const ended = await run(["--only", "threading", "--out", out], controller.signal);
    expect(ended.status).toBe(130);
    expect(ended.out).toContain("Ended early. Not measured: threading/queue, threading/start.");
    expect(readFileSync(join(out, "paper.md"), "utf8")).toContain("The run was ended early.");
  }, 60_000);
});
