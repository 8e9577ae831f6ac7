// Thenables that do not behave like promises.

/** Returns an object with this `then`. */
export function thenable<T>(
  then: (resolve: (value: T) => void, reject: (reason: unknown) => void) => void,
): PromiseLike<T> {
  return { then } as PromiseLike<T>;
}
