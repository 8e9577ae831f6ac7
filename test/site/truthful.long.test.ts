// The playground shows what Node prints, and the stories of the live clusters end well, in Chromium and in Firefox.
// Playwright cannot drive an ordinary Firefox, so a page visits the site in a frame and posts what it has seen.

import { cpSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { type Browser, findBrowser, reportOfPage } from "../../scripts/browser.ts";
import { fromHash } from "../../site/live/actions.ts";
import { SCENARIOS } from "../../site/live/event-log.ts";
import { playable } from "../../site/playground/programs.ts";
import { isRecorded, readExamples } from "../../src/tools/cli/examples/catalogue.ts";
import { folderWith } from "../temporary-folder.ts";
import { sharedSite } from "./shared-site.ts";

const PROGRAMS = readExamples().flatMap((example) =>
  example.programs.flatMap((program) => {
    const id = playable(example, program)?.id;
    return id === undefined ? [] : { id, program };
  }),
);

/** The time in which a cluster settles after the last action of a story. */
const SETTLING_MS = 2_000;

const TIMEOUT_MS = 500_000;

/**
 * Opens each address, and calls `read` until it returns something. `read` runs in the browser, so it can use nothing
 * but its arguments.
 */
async function visit<Detail, Seen>(
  browser: Browser,
  visits: readonly (readonly [address: string, detail: Detail])[],
  read: (page: Document, detail: Detail) => Seen | undefined,
): Promise<readonly Seen[]> {
  const folder = folderWith({
    "visitor.html": `<!doctype html><body><script type="module">
      const all = [];
      for (const [src, detail] of ${JSON.stringify(visits)}) {
        const frame = Object.assign(document.createElement("iframe"), { src, width: 1280 });
        await new Promise((onload) => document.body.append(Object.assign(frame, { onload })));
        let seen;
        while (!(seen = (${read.toString()})(frame.contentDocument, detail)))
          await new Promise((resolve) => setTimeout(resolve, 50));
        all.push(seen);
        frame.remove();
      }
      fetch("/report", { method: "POST", body: JSON.stringify(all) });
    </script>`,
  });
  cpSync((await sharedSite()).folder, folder, { recursive: true });
  const all = (await reportOfPage<Seen[]>(browser, folder, "visitor.html")) ?? [];
  expect(all, "the browser's report").toHaveLength(visits.length);
  return all;
}

function readOutcomes(page: Document) {
  const refusal = page.querySelector("#refused")?.textContent;
  if (refusal) return [{ text: refusal, isNodes: false, failed: true, notice: "" }];
  const rows = [...page.querySelectorAll("#outcomes button")].map((button) => ({
    text: `${button.querySelector("code")?.title}\n`,
    isNodes: /Node/.test(button.querySelector("small")?.textContent ?? ""),
    failed: button.classList.contains("failed"),
    notice: page.querySelector("#left-out")?.textContent ?? "",
  }));
  return rows.length > 0 ? rows : undefined;
}

/** Plays in real time until `endMs` or a failure, and returns the last sentence and the nodes of both sides. */
function playUntil(page: Document, endMs: number) {
  const pace = page.querySelector("#pace") as HTMLSelectElement;
  pace.value = "1000";
  pace.dispatchEvent(new Event("change"));
  const story = page.querySelector("#story")?.textContent ?? "";
  const ms = Number(page.querySelector("#clock")?.textContent?.replace(/\D/g, ""));
  if (ms < endMs && !story.includes("failed")) return undefined;
  const sides = ["go", "threads"].map((side) =>
    [...page.querySelectorAll(`#${side}-ring .target`)].map((node) => node.ariaLabel ?? ""),
  );
  return { story, sides };
}

for (const kind of ["chromium", "firefox"] as const) {
  const browser = (await findBrowser(kind)) as Browser;
  if (!browser) console.log(`not run: the site's answers, since there is no ${kind}`);

  describe.runIf(browser)(kind, { timeout: TIMEOUT_MS }, () => {
    it("shows the recorded output of every playable example as Node's", async () => {
      const visits = PROGRAMS.map(({ id }) => [`playground.html#example=${id}`, null] as const);
      const seen = await visit(browser, visits, readOutcomes);
      for (const [i, { id, program }] of PROGRAMS.entries()) {
        const rows = seen[i] ?? [];
        // An outcome has only the first line of a report.
        const recorded = program.recorded.replace(/(?<=^fatal error.*\n)[^]*/m, "");
        const claims = rows.filter(({ isNodes, failed }) => isNodes || failed);
        const wrong = claims.filter(({ text }) => !isRecorded({ ...program, recorded }, text));
        expect.soft(wrong, id).toEqual([]);
        // test/site/playground/in-node.long.test.ts says which programs must have a label.
        expect
          .soft(
            rows.some(({ isNodes, notice }) => isNodes || notice !== ""),
            id,
          )
          .toBe(true);
      }
    });

    it("plays every story to its end", async () => {
      const stories = SCENARIOS.map((story) => ({ ...story, ...fromHash(story.hash) }));
      const visits = stories.map(
        ({ hash, actions }) =>
          [`clusters.html${hash}`, (actions.at(-1)?.atMs ?? 0) + SETTLING_MS] as const,
      );
      const seen = await visit(browser, visits, playUntil);
      for (const [i, { title, actions }] of stories.entries()) {
        const { story, sides: [labels = [], others] = [] } = seen[i] ?? {};
        expect(story, title).not.toContain("failed");
        expect(others, title).toEqual(labels);
        const switches = actions.filter((action) => /kill|start/.test(action.kind));
        const running = labels.filter(
          (_, at) => switches.findLast(({ node }) => node === at + 1)?.kind !== "kill",
        );
        // All are members in one term, and have committed their whole log.
        const settled = /^Node \d (?:leads|follows), (term \d+, (\d+) entr\w+, \2 committed)$/;
        const states = new Set(running.map((label) => settled.exec(label)?.[1] ?? label));
        expect([...states], title).toEqual([expect.stringMatching(/^term/)]);
        expect(
          running.filter((label) => label.includes("leads")),
          title,
        ).toHaveLength(1);
      }
    });
  });
}
