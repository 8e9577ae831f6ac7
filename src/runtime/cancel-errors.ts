/**
 * Recognition of errors that mean a cancellation or a deadline. It goes by names, so it also knows the errors of the
 * platform, of other realms, and of other threads and copies of this package.
 */

/** The message of the AbortError with which a function makes `retry` give up, which is no cancellation. */
export const GIVEN_UP = "retry: given up";

/** Reports whether `test` holds for `error` or for an error that it wraps. Cycles and any depth are allowed. */
export function someCause(error: unknown, test: (error: unknown) => boolean): boolean {
  const found = new Set([error]);
  for (const each of found) {
    if (test(each)) return true;
    try {
      const { name, cause, errors, error: first, suppressed } = each as Record<string, unknown>;
      const wrapped = name === "SuppressedError" ? [first, suppressed] : errors;
      if (cause !== undefined) found.add(cause);
      if (Array.isArray(wrapped)) for (const inner of wrapped) found.add(inner);
    } catch {
      // Anything can be thrown, also null or an object whose getters throw. It wraps nothing then.
    }
  }
  return false;
}

function nameOf(error: unknown): unknown {
  try {
    const { name, message } = error as Error;
    return message === GIVEN_UP ? undefined : name;
  } catch {
    return undefined;
  }
}

function isDeadline(error: unknown): boolean {
  const name = nameOf(error);
  return (
    name === "DeadlineExceededError" || name === "TimeoutError" || name === "RateDeadlineError"
  );
}

/** What `error` itself stands for; undefined for an ordinary error. */
export function endingOf(error: unknown): "cancel" | "deadline" | undefined {
  if (isDeadline(error)) return "deadline";
  const name = nameOf(error);
  if (name !== "CanceledError" && name !== "AbortError") return undefined;
  // Node throws an AbortError for any reason, which is its cause.
  return someCause(error, isDeadline) ? "deadline" : "cancel";
}

/** Reports whether `error` is or wraps a cancellation or a deadline. */
export function isCancellation(error: unknown): boolean {
  return someCause(error, (each) => endingOf(each) !== undefined);
}

/** The codes of Node's errors for a connection or a stream that was cut off. */
const CUT_OFF =
  /^(ECONNRESET|EPIPE|UND_ERR_(SOCKET|CLOSED|DESTROYED)|ERR_(STREAM_(PREMATURE_CLOSE|DESTROYED)|SOCKET_CLOSED\w*|HTTP2_INVALID_S(TREAM|ESSION)))$/;

/**
 * Reports whether `error`, which cancelled work has thrown, only says that it was cancelled. Unlike `isCancellation`,
 * this also knows the ways in which other libraries say so.
 */
export function mayBeDropped(error: unknown): boolean {
  const parts = new Set([error]);
  for (const part of parts) {
    // A SuppressedError has a failed clean-up beside the error that began it, so each must be a cancellation.
    if (nameOf(part) === "SuppressedError") {
      const { error: ofCleanUp, suppressed } = part as Record<string, unknown>;
      parts.add(ofCleanUp).add(suppressed);
    } else if (!someCause(part, looksCancelled)) return false;
  }
  return true;
}

function looksCancelled(error: unknown): boolean {
  if (isDeadline(error)) return true;
  try {
    const { name, message, code, constructor: kind } = error as Error & { code?: unknown };
    if (message === GIVEN_UP) return false;
    const saysSo = (word: unknown) => typeof word === "string" && /abort|cancel/i.test(word);
    return [name, kind?.name, code].some(saysSo) || CUT_OFF.test(String(code));
  } catch {
    return false;
  }
}
