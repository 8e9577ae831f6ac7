// Subclasses of KvStore that override one or both of the methods that restore a snapshot.

import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { beforeEach, expect, it } from "vitest";
import { KvStore } from "../../../src/extras/kv/index.ts";
import { encodeCommand } from "../../../src/extras/kv/store/commands.ts";

type Pieces = Parameters<KvStore["restoreFrom"]>[0];
let calls: string[] = [];
beforeEach(() => {
  calls = [];
});

class Whole extends KvStore {
  override restore(state: Uint8Array) {
    calls.push("restore");
    return super.restore(state);
  }
}

class InPieces extends KvStore {
  override restoreFrom(pieces: Pieces) {
    calls.push("restoreFrom");
    return super.restoreFrom(pieces);
  }
}

class Both extends Whole {
  override restoreFrom(pieces: Pieces) {
    calls.push("restoreFrom");
    return super.restoreFrom(pieces);
  }
}

class Streaming extends KvStore {
  override restore(state: Uint8Array) {
    calls.push("restore");
    return this.restoreFrom(Readable.from([state]));
  }
}

function source(): KvStore {
  const store = new KvStore();
  const operation = { kind: "set", key: "a", value: new Uint8Array(1), condition: null } as const;
  store.apply(encodeCommand({ kind: "change", session: null, operation }), 7);
  return store;
}

it.each([
  [Whole, "restore"],
  [InPieces, "restoreFrom"],
  [Both, "restoreFrom"],
  [Streaming, "restore"],
])("each snapshot of a node passes once through the override of %o", async (Store, method) => {
  const store = new Store();
  await store.restoreFrom(source().copy().state);
  await store.restoreFrom(source().copy().state);
  expect(calls).toEqual([method, method]);
  expect(store.get("a")?.version).toBe(7);
});

it.each([
  [Whole, ["restore"]],
  [InPieces, ["restoreFrom"]],
  [Both, ["restore", "restoreFrom"]],
])("a direct call of restore passes once through each override of %o", async (Store, methods) => {
  const store = new Store();
  await store.restore(await buffer(source().copy().state));
  expect(calls).toEqual(methods);
  expect(store.get("a")?.version).toBe(7);
});
