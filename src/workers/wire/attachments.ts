/**
 * Attachments: the parts of a value that cross beside its packed bytes. These are shared objects, which cross
 * as their addresses, and objects that only the platform can carry. This file also declares what carries
 * them, and `transfer`, which marks objects to be moved to the receiver instead of copied.
 *
 * Invariants:
 * - `transfer` itself moves nothing.
 * - An address from `depart` comes with one reference to the object, which is given up once, by `arrive` or
 *   `drop`, on any thread.
 * - A transfer is packed when its value is put into a slot. Nothing moves until the value has been sent: then
 *   `send` sends the transfer. If the value will not be sent, `discard` discards it. A transfer's number is
 *   unique on its thread.
 */

/** Carries shared objects. */
export interface SharedObjects {
  /** Returns the address of `value` with a reference for the journey; 0 if `value` is not a shared object. */
  depart(value: object): number;
  /** Reports whether `value` is a shared object. */
  has(value: object): boolean;
  /** Returns this thread's handle of the object at `address`. Takes over the reference. */
  arrive(address: number): object;
  /** Drops a reference. */
  drop(address: number): void;
}

/** Carries objects that only the platform can carry. */
export interface Transport {
  /**
   * Packs `objects` and returns the number of the transfer. Those in `given`, which may include others, are
   * transferred rather than copied.
   */
  pack(objects: readonly object[], given: readonly object[]): number;
  /** Sends a transfer, after its value was sent. */
  send(transfer: number): void;
  /**
   * Discards a transfer whose value nobody will take, whether it was sent or not. The transfer is identified by its
   * sender's number and its own.
   */
  discard(from: number, transfer: number): void;
  /**
   * Returns null if `receive` need not wait for the transfer, which is identified by its sender's number and
   * its own. Otherwise returns a promise that resolves once that is so. It may block for `blockMs` before it decides.
   */
  arrival(from: number, transfer: number, blockMs: number): Promise<void> | null;
  /** Returns the objects of a transfer. Blocks the thread until they have arrived. */
  receive(from: number, transfer: number): readonly object[];
}

export class Attachments {
  /** The addresses of shared objects, each with one reference. */
  readonly addresses: number[] = [];
  /** Objects that only the platform can carry. */
  readonly platform: object[] = [];
  /** Objects to transfer rather than copy: some of `platform`, or buffers of packed values. */
  given: readonly object[] = [];
  readonly #objects: SharedObjects;

  constructor(objects: SharedObjects) {
    this.#objects = objects;
  }

  /** True if the platform must carry any of them. */
  get needTransport(): boolean {
    return this.platform.length > 0 || this.given.length > 0;
  }

  get isEmpty(): boolean {
    return this.addresses.length === 0 && !this.needTransport;
  }

  /** True if there is one shared object and nothing else. */
  get isOneObject(): boolean {
    return this.addresses.length === 1 && !this.needTransport;
  }

  /** Adds `value` and returns its index; -1 if it is not a shared object. */
  share(value: object): number {
    const address = this.#objects.depart(value);
    return address === 0 ? -1 : this.addresses.push(address) - 1;
  }

  /** Reports whether `value` is a shared object. */
  isShared(value: object): boolean {
    return this.#objects.has(value);
  }

  /** Moves all attachments to a new object and returns that. */
  moved(): Attachments {
    const other = new Attachments(this.#objects);
    other.addresses.push(...this.addresses);
    other.platform.push(...this.platform);
    other.given = this.given;
    this.clear();
    return other;
  }

  /** Removes all attachments, which have been sent or moved. */
  clear(): void {
    this.addresses.length = 0;
    this.platform.length = 0;
    this.given = [];
  }

  /** Drops all attachments, whose value will not be sent. */
  discard(): void {
    for (const address of this.addresses) this.#objects.drop(address);
    this.clear();
  }
}

const lists = new WeakMap<object, readonly object[]>();
// Avoids a lookup for each value in the many programs that never call `transfer`.
let isTransferUsed = false;

/**
 * Marks the objects in `list` to be transferred with `value` when it is sent through a shared channel or
 * passed to a parallel function: ArrayBuffers, MessagePorts and other transferable objects. The sender can no
 * longer use them once `value` has been sent. If the send is cancelled, it keeps them. Returns `value`.
 */
export function transfer<T extends object>(value: T, list: readonly object[]): T {
  lists.set(value, [...list]);
  isTransferUsed = true;
  return value;
}

/**
 * Returns the objects to transfer with `value` or, if it is an array such as a list of arguments, with its
 * elements; null if there are none.
 */
export function transferOf(value: unknown): readonly object[] | null {
  if (!isTransferUsed || typeof value !== "object" || value === null) return null;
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
