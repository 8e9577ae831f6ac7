/**
 * `transfer`, which marks objects to be moved to the receiver of a value instead of copied.
 *
 * Invariant: `transfer` itself moves nothing. The objects move when the value has been sent.
 */

const lists = new WeakMap<object, readonly object[]>();
// Avoids a lookup for each value in the many programs that never call `transfer`.
let anything = false;

/**
 * Marks the objects in `list` to be transferred with `value` when it is sent through a shared channel or
 * passed to a parallel function: ArrayBuffers, MessagePorts and other transferable objects. The sender can no
 * longer use them once `value` has been sent. If the send is cancelled, it keeps them. Returns `value`.
 */
export function transfer<T extends object>(value: T, list: readonly object[]): T {
  lists.set(value, [...list]);
  anything = true;
  return value;
}

/**
 * Returns the objects to transfer with `value` or, if it is an array such as a list of arguments, with its
 * elements; null if there are none.
 */
export function transferOf(value: unknown): readonly object[] | null {
  if (!anything || typeof value !== "object" || value === null) return null;
  const own = lists.get(value);
  if (own !== undefined || !Array.isArray(value)) return own ?? null;
  const all = new Set(value.flatMap((inner) => lists.get(inner as object) ?? []));
  return all.size === 0 ? null : [...all];
}

/** The size up to which buffers cross faster as copies in shared memory than through a port. */
const SMALL_BYTES = 65_536;

/** Reports whether `list` has only ArrayBuffers, none of them empty or detached, and these are small in all. */
export function areSmallBuffers(list: readonly object[]): boolean {
  let bytes = 0;
  for (const each of list) {
    if (!(each instanceof ArrayBuffer) || each.byteLength === 0) return false;
    bytes += each.byteLength;
  }
  return bytes <= SMALL_BYTES;
}

/** Takes buffers away from their sender, as a transfer does. */
export function detach(buffers: readonly object[]): void {
  for (const buffer of buffers) {
    try {
      structuredClone(undefined, { transfer: [buffer as ArrayBuffer] });
    } catch {
      // The platform needs it, as Node does its pool of small Buffers. The receiver has a copy all the same.
    }
  }
}
