/**
 * A thread that starts after a deploy may load another version of a module than its caller has. So each thread keeps an
 * *outline* of the module's declarations, and callers publish theirs. marks.ts compares the two.
 */

import { attempt } from "../../runtime/platform/host.ts";
import { publish, published, type SharedHeap } from "../memory/heap.ts";
import { givenNamesOf, hasWrapper } from "./given-names.ts";
import { type CallSite, search } from "./variables.ts";

/** A function's own name, which may be empty, and the hash of its text. */
export type Declaration = readonly [name: string, hash: number];

export interface Outline {
  /** The length and hash of the module's file. It is empty if the platform cannot tell. */
  readonly version: string;
  readonly declarations: Declaration[];
  readonly sites: readonly CallSite[];
  /** The words that may be names of its functions, if a wrapper may have lent others theirs. */
  readonly givenNames?: readonly string[] | undefined;
}

type Findings = Pick<Outline, "sites" | "givenNames"> & { readonly hasWrapper?: boolean };

/** A larger file is a bundle, whose search would hold up the first call. */
const MAX_SEARCHED_BYTES = 256 * 1024;

/**
 * Returns the empty outline of a file. It is searched only on demand, which spares a worker that
 * finds it unchanged.
 */
export function outlineOf(content: string): Outline {
  let unread = content.length > MAX_SEARCHED_BYTES ? "" : content;
  let found: Findings | undefined;
  const read = (): Findings => {
    found ??= attempt(() => (unread ? findingsIn(unread) : undefined)) ?? { sites: [] };
    unread = "";
    return found;
  };
  return {
    version: content && `${content.length} ${hashOfText(content)}`,
    declarations: [],
    get sites() {
      return read().sites;
    },
    get givenNames() {
      // A wrapper that the source does not show gives itself away by its repeated name, unless there is only one.
      return read().hasWrapper || this.declarations.length === 1 ? read().givenNames : undefined;
    },
  };
}

function findingsIn(source: string): Findings {
  const found = search(source);
  const sites = found.sites.map(
    ({ helper: _helper, isInScope: _isInScope, code: _code, ...site }) => site,
  );
  return { sites, givenNames: givenNamesOf(found), hasWrapper: hasWrapper(found) };
}

export function hashOf(fn: object): number {
  return hashOfText(typeof fn === "function" ? Function.prototype.toString.call(fn) : "");
}

/** The 32-bit FNV-1a hash. */
function hashOfText(text: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  return hash;
}

// An outline can grow after it was published, since a module may call one function before it declares the next. So its
// address is that of a word, which points to the latest part. Each part points to the one before it.
type Part = readonly [previous: number, outline: Outline];

const publications: WeakMap<Outline, { heap: SharedHeap; address: number }> = new WeakMap();

/** Adds a declaration to an outline, and to its published form if it has one. */
export function extend(outline: Outline, declaration: Declaration): void {
  const at = publications.get(outline);
  if (at !== undefined)
    publishPart(at.heap, at.address, { version: "", sites: [], declarations: [declaration] });
  outline.declarations.push(declaration);
}

/**
 * Publishes an outline for all threads, once, and returns its address.
 *
 * @throws {SharedMemoryError} if shared memory is full.
 */
export function publishOutline(heap: SharedHeap, outline: Outline): number {
  const known = publications.get(outline);
  if (known !== undefined) return known.address;
  const address = heap.allocate(1);
  heap.words[address] = 0;
  publishPart(heap, address, outline);
  publications.set(outline, { heap, address });
  return address;
}

function publishPart(heap: SharedHeap, address: number, outline: Outline): void {
  const part: Part = [Atomics.load(heap.words, address), outline];
  Atomics.store(heap.words, address, publish(heap, JSON.stringify(part)));
}

export function outlineAt(heap: SharedHeap, address: number): Outline {
  const parts: Outline[] = [];
  for (let at = Atomics.load(heap.words, address); at !== 0;) {
    const [previous, part] = JSON.parse(published(heap, at)) as Part;
    parts.unshift(part);
    at = previous;
  }
  return { ...(parts[0] as Outline), declarations: parts.flatMap((part) => part.declarations) };
}
