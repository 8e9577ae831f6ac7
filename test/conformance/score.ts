// Scores the names of the manifest by the test results that vitest reports. A name holds if it has a test, all its
// tests have passed, and it has run in every kind that its section requires.

import type { Name, RunKind, Section } from "./manifest.ts";

export interface TestResult {
  /** The path relative to test/, with forward slashes. */
  readonly file: string;
  /** The titles of the enclosing `describe`s, outermost first, and of the test itself. */
  readonly titles: readonly string[];
  /** False also for a skipped test. */
  readonly passed: boolean;
}

export type Verdict = "pass" | "FAIL" | "-";

export interface Line {
  readonly name: string;
  readonly holds: boolean;
  readonly verdicts: Readonly<Record<RunKind | "other", Verdict>>;
}

/** Returns the comma-separated names before the colon of a title, without "Test". */
function namesIn(title: string): string[] {
  const [before = ""] = title.split(": ");
  return before.split(", ").map((name) => name.replace(/^Test/, ""));
}

function isTestOf({ name, titled }: Name, { titles }: TestResult): boolean {
  const wanted = (titled ?? name).replace(/^Test/, "");
  return titles.some((title) => title === titled || namesIn(title).includes(wanted));
}

function kindOf({ titles }: TestResult): RunKind | "other" {
  const text = titles.join(" ");
  if (/\bover SharedChan\b/.test(text))
    return /\bworker threads\b/.test(text) ? "threads" : "shared";
  if (/(\(|\bin )mixed\b|\ba mixture of both\b/.test(text)) return "mixture";
  if (/(\(|\bin )generators?\b|\bgenerator goroutines\b/.test(text)) return "generator";
  return /(\(|\bin )async\b|\basync goroutines\b/.test(text) ? "async" : "other";
}

export function scoreSection(section: Section, results: readonly TestResult[]): Line[] {
  const inFolder = results.filter(({ file }) => file.startsWith(`${section.folder}/`));
  return section.names.map((name) => {
    const tests = inFolder.filter((result) => isTestOf(name, result));
    const verdict = (kind: RunKind | "other"): Verdict => {
      const ofKind = tests.filter((result) => kindOf(result) === kind);
      if (ofKind.length === 0) return "-";
      return ofKind.every(({ passed }) => passed) ? "pass" : "FAIL";
    };
    return {
      name: name.name,
      holds:
        tests.length > 0 &&
        tests.every(({ passed }) => passed) &&
        section.kinds.every(
          (kind) => verdict(kind) === "pass" || name.name in (section.except?.[kind] ?? {}),
        ),
      verdicts: {
        async: verdict("async"),
        generator: verdict("generator"),
        mixture: verdict("mixture"),
        shared: verdict("shared"),
        threads: verdict("threads"),
        other: verdict("other"),
      },
    };
  });
}
