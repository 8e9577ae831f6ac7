/** Values that last as long as the browser's tab. If the browser refuses to store them, they are simply not kept. */

function withStorage<T>(use: (storage: Storage) => T): T | undefined {
  try {
    return use(sessionStorage);
  } catch {
    return undefined;
  }
}

export function remember(key: string, value: string): void {
  withStorage((storage) => storage.setItem(key, value));
}

export function recall(key: string): string | undefined {
  return withStorage((storage) => storage.getItem(key)) ?? undefined;
}

export function forget(key: string): void {
  withStorage((storage) => storage.removeItem(key));
}
