/** Copies a small value on its own thread, exactly as a call would, so that it can wait there to cross along with others. */

import { withinGate } from "../memory/gate.ts";
import { Attachments, type SharedObjects } from "../wire/attachments.ts";
import { GraphPacker } from "../wire/graph-packer.ts";
import { NOT_PLAIN, Packer } from "../wire/packer.ts";
import { SMALL_BYTES, transferOf } from "../wire/transfer-list.ts";
import { unpack } from "../wire/unpacker.ts";

/** A value as another thread would receive it, and about how large it is. */
export interface Copy {
  readonly value: unknown;
  readonly bytes: number;
}

export class SmallCopier {
  readonly #attachments: Attachments;
  readonly #packer: Packer;
  readonly #graphPacker: GraphPacker;
  readonly #packed = new Uint8Array(SMALL_BYTES);

  constructor(objects: SharedObjects) {
    this.#attachments = new Attachments(objects);
    this.#packer = new Packer(this.#attachments);
    this.#graphPacker = new GraphPacker(this.#attachments);
  }

  /** Returns undefined if `value` is large, has attachments or cannot cross. It is left as it was. */
  copy(value: unknown): Copy | undefined {
    if (typeof value === "string")
      return value.length > SMALL_BYTES ? undefined : { value, bytes: value.length };
    if (typeof value === "number" || value === undefined) return { value, bytes: 8 };
    return transferOf(value) === null ? withinGate(() => this.#repack(value)) : undefined;
  }

  #repack(value: unknown): Copy | undefined {
    let writer: Packer | GraphPacker = this.#packer;
    try {
      let bytes = writer.pack(value);
      if (bytes === NOT_PLAIN) bytes = (writer = this.#graphPacker).pack(value, []);
      if (bytes > SMALL_BYTES || !this.#attachments.isEmpty) return undefined;
      writer.copyTo(this.#packed, 0);
      return { value: unpack(this.#packed, 0, bytes), bytes };
    } catch {
      return undefined; // sending the value throws the error again, in the terms of a call
    } finally {
      this.#attachments.discard();
      writer.clear();
    }
  }
}
