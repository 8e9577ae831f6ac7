/**
 * Tells errors that only report a cancellation or a deadline from real failures. It compares names instead of classes,
 * so it also recognises the errors of the platform, of other realms, and of other threads and copies of this package.
 *
 * There are two tests:
 * - `endingOf` and `isCancellation` are strict. They know only a few names, such as AbortError, and suit any error.
 * - `judge` is lenient, and is only for work that is known to have been cancelled. Suppose that an errgroup cancels a
 *   database query or a download. The library may then throw an error of its own, which should not be reported as one
 *   more failure. So `judge` also goes by the codes and messages of Node and of well-known libraries.
 */

/** The message of `retry`'s own AbortError, which means "give up" and, despite its name, is not a cancellation. */
export const GIVEN_UP = "retry: given up";

/** Reports whether `test` holds for `error` or for an error that it wraps. Cycles and any depth are allowed. */
export function someCause(error: unknown, test: (error: unknown) => boolean): boolean {
  const found = new Set([error]);
  for (const each of found) {
    if (test(each)) return true;
    for (const inner of wrappedBy(each)) found.add(inner);
  }
  return false;
}

/** Returns the errors that `error` wraps directly: its cause, and those that it joins. */
export function wrappedBy(error: unknown): unknown[] {
  try {
    const { name, cause, errors, error: first, suppressed } = error as Record<string, unknown>;
    const parts = name === "SuppressedError" ? [first, suppressed] : errors;
    return [...(cause === undefined ? [] : [cause]), ...(Array.isArray(parts) ? parts : [])];
  } catch {
    // Anything can be thrown, also null or an object whose getters throw. It wraps nothing then.
    return [];
  }
}

function nameOf(error: unknown): unknown {
  try {
    const { name, message } = error as Error;
    return message === GIVEN_UP ? undefined : name;
  } catch {
    return undefined;
  }
}

/** Reports whether `error` joins the `error` of a cleanup with the one that it has `suppressed`. Node 20 has no such class. */
export function isSuppressedError(
  error: unknown,
): error is { error: unknown; suppressed: unknown } {
  return nameOf(error) === "SuppressedError";
}

function isDeadline(error: unknown): boolean {
  const name = nameOf(error);
  return (
    name === "DeadlineExceededError" || name === "TimeoutError" || name === "RateDeadlineError"
  );
}

/** Returns the kind of ending that `error` itself stands for; undefined for an ordinary error. */
export function endingOf(error: unknown): "cancel" | "deadline" | undefined {
  if (isDeadline(error)) return "deadline";
  const name = nameOf(error);
  if (name !== "CanceledError" && name !== "AbortError") return undefined;
  // Node throws an AbortError whatever the signal's reason, even a timeout, and puts the reason in `cause`.
  return someCause(error, isDeadline) ? "deadline" : "cancel";
}

/** Reports whether `error` is or wraps a cancellation or a deadline, and joins no other error with it. */
export function isCancellation(error: unknown): boolean {
  return consistsOf(error, (each) => endingOf(each) !== undefined);
}

/**
 * The codes of Node's errors for a connection or a stream that was cut off. They count because work is often cancelled
 * by destroying its socket or stream, and then fails with one of these.
 */
const CUT_OFF =
  /^(ECONNRESET|EPIPE|UND_ERR_(SOCKET|CLOSED|DESTROYED)|ERR_(STREAM_(PREMATURE_CLOSE|DESTROYED)|SOCKET_CLOSED\w*|HTTP2_INVALID_S(TREAM|ESSION)))$/;

/**
 * The code of PostgreSQL for a query that was cancelled on request, or by the server's own timeout. Only the message
 * tells the two apart, and it may be translated. `hasCancelMessage` recognises the English one for a request, and
 * `judge` deals with the others.
 */
const QUERY_CANCELED = "57014";

function codeOf(error: unknown): unknown {
  try {
    return (error as { code?: unknown }).code;
  } catch {
    return undefined;
  }
}

/** A whole message that says nothing but that the work was cancelled, unlike "transaction aborted". */
const ONLY_CANCELLED =
  /^((the|this) )?((operation|request|call|context) )?((was|has been) )?(aborted|cancell?ed)( by (the )?(user|caller|client))?[.!]?$/i;

/**
 * The meaning of an error that cancelled work has thrown:
 * - "cancellation": it only says that the work was cancelled, in the words of this package or of another library.
 * - "doubtful": it is ambiguous. It counts as a cancellation, but also contains a timeout that the context did not
 *   cause, or a part that may be a real failure. An errgroup prints a warning if it drops such an error.
 * - "failure": anything else.
 */
export type Verdict = "cancellation" | "doubtful" | "failure";

/**
 * Judges an error that work has thrown after it was cancelled.
 *
 * @param reasons the values with which the work was cancelled, and which it may simply have rethrown: the error of its
 *   context, and that context's cause. The caller leaves the cause out if it is a failure of this same work, which must
 *   not pass for a cancellation.
 */
export function judge(error: unknown, reasons: readonly unknown[]): Verdict {
  if (reasons.includes(error)) return "cancellation";
  if (!isDueToCancel(error, reasons)) {
    // If the message does not mention a timeout, it may be the translation of a cancellation on request.
    const mayBeRequested = codeOf(error) === QUERY_CANCELED && !/timeout/.test(String(error));
    return mayBeRequested || containsCancellation(error) ? "doubtful" : "failure";
  }
  // ECONNABORTED is the timeout of axios.
  const isTimeout = (part: unknown) => isDeadline(part) || codeOf(part) === "ECONNABORTED";
  const hasDeadline = (each: unknown) => someCause(each, isTimeout);
  return hasDeadline(error) && !reasons.some(hasDeadline) ? "doubtful" : "cancellation";
}

/** Reports whether every part of `error` can be explained by a cancellation or a timeout. `reasons` are as for `judge`. */
export function isDueToCancel(error: unknown, reasons: readonly unknown[]): boolean {
  const isReason = (part: unknown) => part !== undefined && reasons.includes(part);
  return consistsOf(
    error,
    (part) => isReason(part) || hasCancelNameOrCode(part) || hasCancelMessage(part),
  );
}

/**
 * Reports whether every branch of `error` leads to an error that passes `test`. For example, an AggregateError that
 * does not pass itself still counts if each of its errors passes, or has a cause that does.
 */
function consistsOf(error: unknown, test: (error: unknown) => boolean): boolean {
  const found = new Set([error]);
  let hasPassed = false;
  for (const each of found) {
    if (test(each)) {
      hasPassed = true;
      continue;
    }
    const wrapped = wrappedBy(each);
    if (wrapped.length === 0) return false;
    for (const inner of wrapped) found.add(inner);
  }
  return hasPassed;
}

/**
 * Reports whether `error` is or wraps an error with the name or code of a cancellation, perhaps among real failures.
 * One such part is enough, except in a SuppressedError.
 */
function containsCancellation(error: unknown): boolean {
  const parts = new Set([error]);
  for (const part of parts) {
    // A SuppressedError joins the error of a cleanup with the original error, so both must contain a cancellation.
    if (isSuppressedError(part)) parts.add(part.error).add(part.suppressed);
    else if (!someCause(part, hasCancelNameOrCode)) return false;
  }
  return true;
}

/**
 * Reports whether the name, class or code of `error` itself suggests a cancellation, a deadline or a cut connection.
 */
function hasCancelNameOrCode(error: unknown): boolean {
  if (isDeadline(error)) return true;
  try {
    const { name, message, code, constructor: kind } = error as Error & { code?: unknown };
    if (message === GIVEN_UP) return false;
    const saysSo = (text: unknown) => typeof text === "string" && /abort|cancel/i.test(text);
    return [name, kind?.name, code].some(saysSo) || CUT_OFF.test(String(code));
  } catch {
    return false;
  }
}

/** Reports whether the message of `error` itself, which may be a plain string, says that the work was cancelled. */
function hasCancelMessage(error: unknown): boolean {
  try {
    const { message = error, code } = error as { message?: unknown; code?: unknown };
    if (typeof message !== "string") return false;
    // The status CANCELLED of gRPC and Connect. The exit status of a child process may be a code of 1 too.
    if (code === 1) return /^(1 CANCELLED|\[canceled\])/.test(message);
    if (code === QUERY_CANCELED) return message.includes("user request");
    return ONLY_CANCELLED.test(message);
  } catch {
    return false;
  }
}
