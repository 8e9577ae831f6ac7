/** Ranks the entries of the index for a query, and picks the passage to show with each. */

import MiniSearch, { type Query } from "minisearch";
import type { Entry } from "./entry.ts";

export interface Found {
  readonly entry: Entry;
  /** The words of the entry that matched, in lower case. They differ from the query's after a typo or an unfinished word. */
  readonly terms: readonly string[];
}

const PASSAGE_LENGTH = 200;

function wordsOf(text: string): string[] {
  return text.match(/[\p{Letter}\p{Number}]+/gu) ?? [];
}

/** Indexes `WaitGroup` as "waitgroup", "wait" and "group", so that "wait group" finds it too. */
function termsOf(word: string): string[] {
  const parts = word.split(/(?<=[a-z])(?=[A-Z])/);
  return [...new Set([word, ...parts])].map((term) => term.toLowerCase());
}

/** A changelog entry, a benchmark, a source file or a minor member of a class mentions a word as often as the guide that explains it, but helps less. */
function weightOf({ href, area, title }: Entry): number {
  if (href.startsWith("guides/changelog.")) return 0.2;
  if (href.startsWith("guides/tutorial.")) return 1.5;
  if (/^guides\/results[\w-]*\.html#/.test(href)) return 0.6;
  if (area === "Source") return 0.2;
  if (area !== "API") return 1;
  return title.includes(".") ? 0.3 : 0.6;
}

/** Lets "rate limiter" name the title "RateLimiter", and "timeout" the title "Timeouts". */
function keyOf(text: string): string {
  return wordsOf(text).join("").toLowerCase().replace(/s$/, "");
}

const STOP_WORDS: ReadonlySet<string> = new Set([
  "a",
  "an",
  "how",
  "i",
  "is",
  "the",
  "to",
  "versus",
  "vs",
  "what",
  "which",
]);

/** Lets "threads versus goroutines" name the topic "goroutines vs threads". */
function topicOf(text: string): string {
  const words = wordsOf(text.toLowerCase()).filter((word) => !STOP_WORDS.has(word));
  return words.map(keyOf).sort().join();
}

/** Requires each word that carries meaning, or its stem, so that "closing channels" finds "Close the channel". */
function queryOf(text: string): Query {
  const words = wordsOf(text.toLowerCase());
  const meaningful = words.filter((word) => !STOP_WORDS.has(word));
  const queries = (meaningful.length > 0 ? meaningful : words).map(
    (word): Query => ({
      combineWith: "OR",
      queries: [...new Set([word, word.replace(/(?<=.{4})(?:ing|ed|s)$/, "")])],
    }),
  );
  return { combineWith: "AND", queries };
}

/** The name without its Go package or Python module, so that `sync.Mutex` finds `Mutex`. */
function unqualified(name: string): string {
  return name.replace(/^(?:[a-z/]+\.)+/, "");
}

/** True if the entry is that of `name`. The reference adds a kind to some titles, as in "Mutex (class)". */
function hasTitle({ title }: Entry, name: string): boolean {
  const bare = (text: string) => text.replace(/ ?\(\w*\)$/, "").toLowerCase();
  return bare(title) === bare(name);
}

/**
 * An entry that the query names comes before one that only mentions it, however often. Among namesakes, the manual's
 * comes before that of a minor entry point, so `Lock` comes before `gen.lock`.
 */
function rankOf(entry: Entry, query: string): number {
  if (entry.names?.some((name) => topicOf(name) === topicOf(query))) return 4;
  if (entry.area !== "Source" && hasTitle(entry, query))
    return entry.href.startsWith("api/") ? 2 : 3;
  return entry.area === "API" && hasTitle(entry, unqualified(query)) ? 1 : 0;
}

export class Finder {
  readonly #entries: readonly Entry[];
  readonly #index = new MiniSearch({
    fields: ["title", "keywords", "names", "parent", "text"],
    tokenize: wordsOf,
    processTerm: termsOf,
  });

  constructor(entries: readonly Entry[]) {
    this.#entries = entries;
    this.#index.addAll(entries.map((entry, id) => ({ ...entry, id })));
  }

  /** Returns the entries that the query names or that contain its every word, best first. Only if there are none does it allow for typos. */
  find(query: string): Found[] {
    const exact = this.#search(query, false);
    const seen = new Set(exact.map(({ entry }) => entry));
    const named = this.#search(unqualified(query), false).filter(
      ({ entry }) => !seen.has(entry) && rankOf(entry, query) > 0,
    );
    const found = [...exact, ...named];
    if (found.length === 0) return this.#search(query, 0.25);
    return found.sort((one, other) => rankOf(other.entry, query) - rankOf(one.entry, query));
  }

  #search(query: string, fuzzy: number | false): Found[] {
    const entryOf = (id: number): Entry => this.#entries[id] as Entry;
    // Many functions of the Raft have a common word as their name.
    const boostOf = ({ title, area }: Entry): number =>
      area !== "Source" && keyOf(title) === keyOf(query) ? 4 : 1;
    const results = this.#index.search(queryOf(query), {
      processTerm: (word) => word,
      prefix: (word) => word.length > 2,
      fuzzy,
      boost: { title: 4, keywords: 4, names: 4, parent: 1.5 },
      boostDocument: (id: number) => weightOf(entryOf(id)) * boostOf(entryOf(id)),
    });
    return results.map(({ id, terms }) => ({ entry: entryOf(id as number), terms }));
  }
}

/** Splits `text` at the terms. The parts at odd positions are the matches. */
export function splitAtTerms(text: string, terms: readonly string[]): string[] {
  // A term has only letters and digits, so it needs no escaping.
  const longestFirst = [...terms].sort((a, b) => b.length - a.length);
  const parts: string[] = [];
  let end = 0;
  for (const { 0: match, index } of text.matchAll(new RegExp(longestFirst.join("|"), "gi"))) {
    // "wait" matches in `WaitGroup` and `tryWait`, but not in `await`.
    if (/^[a-zA-Z][a-z]$/.test(text.slice(Math.max(index - 1, 0), index + 1))) continue;
    parts.push(text.slice(end, index), match);
    end = index + match.length;
  }
  return [...parts, text.slice(end)];
}

/** Returns the text around the first match, or the beginning if only the title matched. */
export function passageOf({ entry: { text }, terms }: Found): string {
  const [before = ""] = splitAtTerms(text, terms);
  const match = before.length === text.length ? 0 : before.length;
  const start = match < PASSAGE_LENGTH / 2 ? 0 : text.lastIndexOf(" ", match - 40) + 1;
  const space = text.indexOf(" ", start + PASSAGE_LENGTH);
  const end = space === -1 ? text.length : space;
  return `${start > 0 ? "… " : ""}${text.slice(start, end)}${end < text.length ? " …" : ""}`;
}
