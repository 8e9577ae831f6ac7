/**
 * Keeps the edits that the address does not have yet, so that a reload cannot lose them. The address follows only after a
 * pause in the typing, since browsers limit how often a page may change it.
 *
 * A browser may refuse the storage. The address is then all that is kept.
 */

/** A draft belongs to the address at which it was typed. */
function keyOfDraft(): string {
  return `playground-draft${location.hash}`;
}

function withStorage<T>(use: (storage: Storage) => T): T | undefined {
  try {
    return use(sessionStorage);
  } catch {
    return undefined;
  }
}

export function saveDraft(code: string): void {
  withStorage((storage) => storage.setItem(keyOfDraft(), code));
}

export function readDraft(): string | undefined {
  return withStorage((storage) => storage.getItem(keyOfDraft())) ?? undefined;
}

export function dropDraft(): void {
  withStorage((storage) => storage.removeItem(keyOfDraft()));
}
