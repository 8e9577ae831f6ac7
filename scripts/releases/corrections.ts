// The releases, and those of their tests that no longer hold. A test belongs here only if it expects a wrong result,
// which the entry names. For any other difference, mend the package.

/** From the first to the last. */
export const releases: readonly string[] = ["6f71040", "ed46f53", "98e291a", "f80b6e87"];

export interface Correction {
  readonly wrongResult: string;
  /** The names that `npm run test:releases` prints, by release. */
  readonly tests: Readonly<Record<string, readonly string[]>>;
}

export const corrections: readonly Correction[] = [];
