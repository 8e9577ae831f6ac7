/**
 * Finds a caller's function in this thread's version of its module, by the function's *marks*: its
 * variable, its own name and its text. Equal texts cannot be required, because a reload is meant to
 * take up edited bodies, and because a test runner compiles the main thread's copy differently.
 *
 * Invariants:
 * - Variables, which come from a search of the source, count only if the file has changed.
 * - A mark identifies a function only if no other has it, in either version.
 * - In a changed file, a position alone identifies nothing. Nor does the text of an anonymous
 *   function without a variable, which may be that of a wrapper around any function. Nor do the
 *   name and the text of a wrapper (given-names.ts).
 * - If two marks point to different functions, neither is chosen, unless a named function is unedited and unmoved.
 */

import { isGiven } from "./given-names.ts";
import { type Declaration, type Outline } from "./outline.ts";
import { type CallSite, matchSites } from "./variables.ts";

/** The marks of one function. An unknown one is empty. */
interface Marks {
  readonly variable: string;
  readonly name: string;
  readonly text: string;
}

const KINDS = ["variable", "name", "text"] as const;
const NOWHERE = -1;

/** A minifier deals out names of up to this length anew in each build. */
const MINIFIED_LENGTH = 3;

const GIVEN_NAME = /(["'`])(.+?)\1|\bfunction[\s*]+([\w$]+)/g;

/** Removes the number that a bundler adds to a name which is taken, as in `run2` or `run$1`. */
const stemOf = (name: string): string => name.replace(/(?:\$\d+|(?<!\d)\d)(?= |$)/, "");

/**
 * Returns the position in `ours` of the function at `index` in `theirs`, or -1.
 *
 * @param isCompiledAlike whether both threads compile a file in the same way. If either could not read it, different
 *   declarations then mean that it has changed.
 */
export function positionOf(
  index: number,
  theirs: Outline,
  ours: Outline,
  isCompiledAlike = false,
): number {
  const areRead = theirs.version !== "" && ours.version !== "";
  const differs = areRead && theirs.version !== ours.version;
  if (!differs && isEqual(theirs.declarations, ours.declarations)) return index;
  const hasChanged = areRead ? differs : isCompiledAlike;
  const [before, after] = marksOf(theirs, ours);
  const wanted = before[index];
  if (wanted === undefined) return NOWHERE;
  const name = theirs.declarations[index]?.[0];
  if (differs && !wanted.variable && !isGiven(name ?? "", theirs.givenNames)) return NOWHERE;
  const byVariable = follow("variable", wanted, before, after);
  const byName = follow("name", wanted, before, after);
  const byText = follow("text", wanted, before, after);
  const keptName = nameKeptAt(index, theirs, ours);
  if (keptName && byText === index) return index;

  // 1. A variable or a name leads to the function, wherever it is now.
  const named = byVariable ?? byName;
  if (named !== undefined)
    return (byName ?? named) === named && (byText ?? named) === named ? named : NOWHERE;

  // 2. Otherwise it must be at its old position, under its old name. The same text confirms that.
  if (name !== ours.declarations[index]?.[0]) return NOWHERE;
  if (hasChanged && !name && !wanted.variable) return NOWHERE;
  if (byText === index) return index;
  // So does the name of a wrapper, if the call gives it. A name that the wrapper always has would fit any function.
  const isSpelt = [wanted, after[index]].every((marks) => spellsOut(marks?.text ?? "", keptName));
  if (keptName && isSpelt && byText === undefined) return index;

  // 3. Its text differs, or looks like another. In an unchanged file, a compiler has done that. In
  //    a changed one, its variable must be the same but for a bundler's number.
  const isSame =
    wanted.variable && stemOf(after[index]?.variable ?? "") === stemOf(wanted.variable);
  return (isSame || !hasChanged) && !hasAnyMoved(before, after) ? index : NOWHERE;
}

function isEqual(theirs: readonly Declaration[], ours: readonly Declaration[]): boolean {
  return theirs.every(([name, hash], at) => name === ours[at]?.[0] && hash === ours[at][1]);
}

/** Returns the name that the function at `index`, and no other, has in both versions. It is empty if there is none. */
function nameKeptAt(index: number, theirs: Outline, ours: Outline): string {
  const name = theirs.declarations[index]?.[0] ?? "";
  const isKept = ({ declarations }: Outline): boolean =>
    index < declarations.length &&
    declarations.every(([each], at) => (each === name) === (at === index));
  return isKept(theirs) && isKept(ours) ? name : "";
}

/** Reports whether `source` has a string or a function whose name is `name`, or a word of it. */
function spellsOut(source: string, name: string): boolean {
  const wanted = [name, ...name.split(/[^\w$]+/)];
  return [...source.matchAll(GIVEN_NAME)].some((match) =>
    wanted.includes(match[2] ?? match[3] ?? ""),
  );
}

/** Returns the position in `after` of the function that a mark identifies, if there is one. */
function follow(
  kind: keyof Marks,
  wanted: Marks,
  before: Marks[],
  after: Marks[],
): number | undefined {
  const has = (marks: Marks): boolean => marks[kind] === wanted[kind];
  const isUnique =
    wanted[kind] && before.filter(has).length === 1 && after.filter(has).length === 1;
  return isUnique ? after.findIndex(has) : undefined;
}

/** Reports whether any mark has left one position and appeared at another. */
function hasAnyMoved(before: Marks[], after: Marks[]): boolean {
  return KINDS.some((kind) => {
    const changedIn = (list: Marks[], other: Marks[]): string[] =>
      list.map((marks) => marks[kind]).filter((mark, at) => mark && mark !== other[at]?.[kind]);
    const left = new Set(changedIn(before, after));
    return changedIn(after, before).some((mark) => left.has(mark));
  });
}

/** Returns the marks of the functions in both versions. The source counts only if it could be followed in both. */
function marksOf(theirs: Outline, ours: Outline): [Marks[], Marks[]] {
  const searched = theirs.version === ours.version ? [] : [theirs, ours];
  const matched = searched.map(({ sites, declarations }) => matchSites(sites, declarations.length));
  const sites = matched.every(({ length }) => length > 0) ? matched : [];
  const mayBeMinified = searched.some((outline) => outline.sites.every((site) => site.isMinified));
  const variables = sites.map((list) => list.map(({ variable }) => variable));
  const names = [theirs, ours].map(({ declarations }) => declarations.map(([name]) => name));
  const looseVariables = looseIn(variables, mayBeMinified);
  const looseNames = looseIn(names, mayBeMinified);
  // A numbered variable still counts if its function is unedited, and no number of its series has changed.
  const isUntouched = (variable: string, at: number): boolean =>
    !mayBeMinified &&
    theirs.declarations[at]?.[1] === ours.declarations[at]?.[1] &&
    sites[0]?.[at]?.wrapped === sites[1]?.[at]?.wrapped &&
    seriesOf(variable, variables[0]) === seriesOf(variable, variables[1]);
  const marksIn = ({ declarations, givenNames }: Outline, own: readonly CallSite[] = []): Marks[] =>
    declarations.map(([name, hash], at) => {
      const site = own[at];
      const found = site?.variable ?? "";
      const variable = !looseVariables.has(found) || isUntouched(found, at) ? found : "";
      // The name and the text of a wrapped function are those of its wrapper, which any other may use next.
      if (variable && site?.wrapped) return { variable, name: "", text: site.wrapped };
      if (searched.length > 0 && name && !isGiven(name, givenNames))
        return { variable, name: "", text: "" };
      const hasName = !looseNames.has(name) || nameKeptAt(at, theirs, ours) === name;
      return { variable, name: hasName ? name : "", text: String(hash) };
    });
  return [marksIn(theirs, sites[0]), marksIn(ours, sites[1])];
}

/** Returns a text that lists the names which differ from `name` only by a number, with their positions. */
function seriesOf(name: string, names: readonly string[] = []): string {
  return names.flatMap((each, at) => (stemOf(each) === stemOf(name) ? [at, each] : [])).join();
}

/**
 * Returns the names that must not be followed to another position: repeated ones, and those that a
 * build may have dealt out.
 */
function looseIn(lists: readonly string[][], mayBeMinified: boolean): Set<string> {
  const all = new Set(lists.flat());
  // No bundler writes `step1`, so such a series is the author's own.
  const familyOf = (name: string): string => (all.has(`${stemOf(name)}1`) ? name : stemOf(name));
  const repeated = lists.flatMap((list) =>
    list.map(familyOf).filter((family, at, families) => families.indexOf(family) < at),
  );
  const isLoose = (name: string): boolean =>
    repeated.includes(familyOf(name)) || (mayBeMinified && name.length <= MINIFIED_LENGTH);
  return new Set([...all].filter(isLoose));
}
