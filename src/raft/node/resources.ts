/**
 * The transport and the storage of a node, which it closes when it ends.
 *
 * A program may pass the same transport or storage to a second node, whose start is then likely to
 * be refused. That must not disturb the first node. So a node that has never run closes only what
 * no other node uses.
 */

import type { Storage } from "../storage/storage.ts";
import type { Transport } from "../transport/transport.ts";

/** The nodes that use each transport and storage, from the beginning of their start until their end. */
const users: WeakMap<Transport | Storage, Set<Resources>> = new WeakMap();

export class Resources {
  readonly #all: readonly (Transport | Storage)[];

  constructor(transport: Transport, storage: Storage) {
    this.#all = [transport, storage];
  }

  /** Called when the node begins to start. */
  use(): void {
    for (const each of this.#all) users.set(each, (users.get(each) ?? new Set()).add(this));
  }

  /** Called when the node ends. Resolves with the outcome of each `close`. */
  close(hasRun: boolean): Promise<PromiseSettledResult<void>[]> {
    for (const each of this.#all) users.get(each)?.delete(this);
    const own = this.#all.filter((each) => hasRun || !users.get(each)?.size);
    return Promise.allSettled(own.map((each) => each.close()));
  }
}
