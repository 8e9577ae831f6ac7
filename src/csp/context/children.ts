/** The references from a context to its children, which are weak unless something depends on a child's end. */

/** A child, as its parents see it. */
interface Child {
  releaseIdleDone(): void;
}

/** The reference of parents to a child: strong while there are more calls of `hold` than of `release`. */
export class ChildRef<C extends Child> {
  /** Made when it is first needed, since a WeakRef keeps its target until a full garbage collection. */
  #weak: WeakRef<C> | null = null;
  #strong: C | null = null;
  #holds = 0;

  constructor(child: C, isHeld = false) {
    if (isHeld) this.hold(child);
    else this.#weak = new WeakRef(child);
  }

  get isStrong(): boolean {
    return this.#strong !== null;
  }

  /** Returns whether the reference was weak. */
  hold(child: C): boolean {
    this.#strong = child;
    return this.#holds++ === 0;
  }

  /** Returns whether the reference has become weak. */
  release(): boolean {
    // A hold may date from before the child had a parent.
    if (this.#holds === 0 || --this.#holds > 0) return false;
    this.#weak ??= new WeakRef(this.#strong as C);
    this.#strong = null;
    return true;
  }

  get child(): C | undefined {
    return this.#strong ?? this.#weak?.deref();
  }
}

const FIRST_PRUNE = 64;

/** The children of a context, in the order in which they were made. */
export class Children<C extends Child> {
  #refs = new Set<ChildRef<C>>();
  #pruneAt = FIRST_PRUNE;
  #removals = 0;

  get isEmpty(): boolean {
    return this.#refs.size === 0;
  }

  add(ref: ChildRef<C>): void {
    if (this.#refs.size >= this.#pruneAt) this.#prune();
    this.#refs.add(ref);
  }

  remove(ref: ChildRef<C>): void {
    this.#refs.delete(ref);
    if (++this.#removals < this.#pruneAt) return;
    // V8 links each hash table that a set has outgrown to the next. Once one is in the old
    // generation, all later ones survive until a full collection. A new set breaks that chain.
    this.#refs = new Set(this.#refs);
    this.#removals = 0;
  }

  list(): C[] {
    const live: C[] = [];
    for (const { child } of this.#refs) {
      if (child !== undefined) live.push(child);
    }
    return live;
  }

  // Removes the references to collected contexts. Runs when the number has doubled: O(1) amortized.
  #prune(): void {
    for (const ref of this.#refs) {
      const { child } = ref;
      if (child === undefined) this.#refs.delete(ref);
      else if (ref.isStrong) child.releaseIdleDone();
    }
    this.#pruneAt = Math.max(FIRST_PRUNE, this.#refs.size * 2);
  }
}
