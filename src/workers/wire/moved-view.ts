/**
 * The fast path for a call whose only argument or result is one large typed array, such as an image.
 *
 * In general, a value with a transfer is packed as a graph of objects, into a block with attachments. For a transferred
 * megabyte, that takes most of the call's time. But a view of a whole buffer is fully described by its class, so such a
 * *moved view* fits into a slot, and only its buffer travels, as any other transfer does.
 *
 * It is safe because it accepts only values that the general path would deliver in the same form,
 * and leaves it all others, including every value that must be refused.
 */

import { copyOf, isNodeBuffer } from "../platform/bytes.ts";
import { isPinned } from "../platform/cloning.ts";
import { isNode } from "../platform/node.ts";
import { isBytes } from "./packer.ts";
import { VIEWS } from "./tags.ts";
import { SMALL_BYTES, transferOf } from "./transfer-list.ts";

export interface MovedView {
  /** The index of its class in VIEWS. */
  readonly kind: number;
  readonly buffer: ArrayBuffer;
}

/** The size from which one copy and a transfer take less time than two copies through shared memory. */
const LARGE_BYTES = 2 ** 18;

/**
 * Returns the moved view for the arguments or the result of a call, or null if they need the general path.
 *
 * @param isForMain true for a result that goes to the main thread. A large byte array is then moved
 *   even if it was not transferred, as a copy. Any other receiver would have to wait for the main
 *   thread to pass it on. Only Node lets the main thread read a port at once, even after the
 *   sender's end, so that the result arrives just when it would through shared memory.
 */
export function movedViewOf(values: unknown, isForMain: boolean): MovedView | null {
  const view: unknown = Array.isArray(values) && values.length === 1 ? values[0] : undefined;
  if (!isTypedArray(view) || view.byteLength <= SMALL_BYTES) return null;
  const kind = kindOf(view);
  if (kind < 0) return null;
  const list = transferOf(view);
  if (list === null) {
    const movesCopy = isForMain && isNode && view.byteLength >= LARGE_BYTES && isBytes(view);
    return movesCopy ? { kind, buffer: copyOf(view).buffer } : null;
  }
  const { buffer } = view;
  if (list.length !== 1 || list[0] !== buffer || !(buffer instanceof ArrayBuffer)) return null;
  const isWhole = view.byteLength === buffer.byteLength && buffer.resizable !== true;
  return isWhole && !isPinned(buffer) ? { kind, buffer } : null;
}

/** A DataView takes the general path, since even its `byteLength` throws once its buffer is detached or has shrunk. */
function isTypedArray(value: unknown): value is Uint8Array {
  return ArrayBuffer.isView(value) && "length" in value;
}

/** Returns -1 for a subclass. */
function kindOf(view: Uint8Array): number {
  if (isNodeBuffer(view)) return VIEWS.indexOf("Buffer");
  const name = view[Symbol.toStringTag];
  const isPlain = Object.getPrototypeOf(view) === globalThis[name]?.prototype;
  return isPlain ? VIEWS.indexOf(name) : -1;
}
