/**
 * A machine without Go or Python cannot compare the two. The summary then quotes the published result instead, and
 * says how to install the missing language.
 */

import type { Run } from "../../../src/tools/benchmark/results.ts";
import { onPath } from "../../build.ts";
import { rowIn } from "../figures/lookup.ts";
import { withMeans } from "../means.ts";
import { readPublished } from "../published-runs.ts";
import { causeInWords, languagesInWords, SMALL_RAFT } from "./sentences.ts";

/** The download pages, by the program of the small Raft. */
const PAGES = {
  go: "https://go.dev/dl/",
  python: "https://www.python.org/downloads/",
} as const;

type Language = keyof typeof PAGES;

/** The commands of each package manager, by the name of its program. A system's own comes before Homebrew. */
const INSTALLERS: Readonly<Record<string, Readonly<Record<Language, string>>>> = {
  apt: { go: "sudo apt install golang-go", python: "sudo apt install python3" },
  dnf: { go: "sudo dnf install golang", python: "sudo dnf install python3" },
  pacman: { go: "sudo pacman -S go", python: "sudo pacman -S python" },
  zypper: { go: "sudo zypper install go", python: "sudo zypper install python3" },
  apk: { go: "apk add go", python: "apk add python3" },
  brew: { go: "brew install go", python: "brew install python" },
};

const WINDOWS = { go: "winget install GoLang.Go", python: "winget install Python.Python.3.13" };

/** Returns the sentences that compare Go with Python: the run's own, or else the published one, marked as such. */
export function languagesOrPublished(run: Run): readonly string[] {
  const programs = rowIn(run.suites, SMALL_RAFT)?.programs ?? [];
  const missing = (["go", "python"] as const).flatMap((language) => {
    const outcome = programs.find(({ name }) => name === language)?.outcome;
    return outcome?.kind === "not installed" ? { language, what: outcome.what } : [];
  });
  if (missing.length === 0) return [languagesInWords(run)];
  const published = withMeans(readPublished());
  const finding = [languagesInWords(published), causeInWords(published)].filter(Boolean).join(" ");
  const advice = missing.map(
    ({ language, what }) => `For your own figure, install ${what}: ${howToInstall(language, run)}`,
  );
  return [`Published, not measured here: ${finding}`, ...advice];
}

/** A distribution's version may be too old, so the language's own page is always named. */
function howToInstall(language: Language, { machine }: Run): string {
  // macOS has had an unrelated program named apt.
  const candidates = machine.platform === "darwin" ? ["brew"] : Object.keys(INSTALLERS);
  const found = candidates.find(onPath);
  const command = (machine.platform === "win32" ? WINDOWS : INSTALLERS[found ?? ""])?.[language];
  const page = PAGES[language];
  return command === undefined ? page : `${command}, or ${page}`;
}
