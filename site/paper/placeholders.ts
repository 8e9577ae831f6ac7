/** The placeholders of the paper's source, and the formats of its figures. README.md describes them. */

import { ANSWER } from "../../bench/publish/answer.ts";
import { escaped } from "../../bench/report/document/document.ts";
import { whole } from "../../bench/report/figures/scale.ts";
import { spreadText } from "../../bench/report/means.ts";
import { rangeText } from "../../bench/report/published-runs.ts";
import { amount, figureOf, ratioText } from "../../src/tools/benchmark/report/words.ts";
import { verdictOf } from "../../src/tools/benchmark/verdicts.ts";
import { roundedCount } from "./code.ts";
import type { Facts } from "./facts.ts";

const PLACEHOLDER = /\{\{(.+?)\}\}/g;

/** Returns undefined if the run lacks the figure. */
type Format = (facts: Facts, ...args: string[]) => string | undefined;

const FORMATS: Readonly<Record<string, Format>> = {
  figure(facts, name, program) {
    const row = facts.row(name);
    return (row && unbroken(figureOf(row, facts.program(name, program)))) || undefined;
  },
  count: (facts, metric, program) =>
    shown(roundedCount(facts.value(metric, program), metric, program), whole),
  ratio(facts, name, one, other) {
    const [row, ratio] = [facts.row(name), facts.ratio(name, one, other)];
    if (row === undefined || ratio === undefined) return undefined;
    if ("verdict" in ratio) return rangeText(row, ratio).replace(/\(.*\)/, unbroken);
    const text = ratioText(ratio).replace(/\(.*\)/, unbroken);
    return verdictOf(ratio) === "noisy" ? `${text}, undecided` : text;
  },
  times: (facts, row, one, other) =>
    spreadOf(facts.ends(row, one, other), twoDigits, facts.times(row, one, other)),
  percent: (facts, row, one, other) => shown(facts.times(row, one, other), percent),
  cost: (facts, row, program) => shown(facts.costNs(row, program), duration),
  extra: (facts, row, one, other) =>
    spreadOf(
      facts.extraNs(row, one, other),
      duration,
      facts.costNs(row, one) - facts.costNs(row, other),
    ),
  limit: (facts, row, program) => spreadOf(facts.values(row, program), twoDigits),
  finding: (_facts) => ANSWER,
  version: ({ pageData }, name) => pageData.results.versions[name],
  run({ pageData }, field) {
    const { startedAt, machine } = pageData.results;
    return { date: startedAt.slice(0, 10), cpu: machine.cpu, cores: `${machine.cores}` }[field];
  },
};

/** Replaces each placeholder with its figure. Throws if one is malformed. */
export function filled(text: string, facts: Facts): string {
  return text.replace(PLACEHOLDER, (_, inner: string) =>
    escaped(figureFor(wordsOf(inner), facts) ?? "not measured"),
  );
}

/** Reports whether the run has a result for any placeholder in `text`. Code metrics belong to no run. */
export function hasResult(text: string, facts: Facts): boolean {
  return placeholdersIn(text).some(
    (words) => words[0] !== "count" && figureFor(words, facts) !== undefined,
  );
}

/** Returns the words of each placeholder. */
export function placeholdersIn(text: string): readonly (readonly string[])[] {
  return [...text.matchAll(PLACEHOLDER)].map(([, inner = ""]) => wordsOf(inner));
}

/** A word in quotes is a JSON string. */
function wordsOf(inner: string): readonly string[] {
  const words = inner.match(/"(?:\\.|[^"\\])*"|\S+/g) ?? [];
  return words.map((word) => (word.startsWith('"') ? (JSON.parse(word) as string) : word));
}

function figureFor(words: readonly string[], facts: Facts): string | undefined {
  const [name = "", ...args] = words;
  const format = FORMATS[name];
  if (format?.length !== 1 + args.length)
    throw new Error(`{{${words.join(" ")}}} is not a placeholder; see site/paper/README.md`);
  return format(facts, ...args);
}

function shown(value: number, format: (value: number) => string): string | undefined {
  return Number.isFinite(value) ? format(value) : undefined;
}

function spreadOf(
  values: readonly number[],
  format: (value: number) => string,
  middle?: number,
): string | undefined {
  return values.length > 0 && values.every(Number.isFinite)
    ? spreadText(values, format, middle).replace(/\(.*\)/, unbroken)
    : undefined;
}

function twoDigits(value: number): string {
  return value.toLocaleString("en", { minimumSignificantDigits: 2, maximumSignificantDigits: 2 });
}

function percent(factor: number): string {
  return `${Math.round(100 * Math.abs(factor - 1))}%`;
}

function duration(ns: number): string {
  return unbroken(amount(ns, "ns"));
}

function unbroken(text: string): string {
  return text.replaceAll(" ", "\u00a0");
}
