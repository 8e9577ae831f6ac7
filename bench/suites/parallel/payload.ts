/**
 * Values sent between threads: numbers, bytes and small objects. The sender derives each from its index. The receiver
 * reduces it to a number, its weight, and adds that to a checksum, so a duplicated, lost or damaged value changes the
 * sum. The Go and Python programs do the same (go/payload.go, python/payload.py), but always create new values, since
 * they pass references.
 */

export const PAYLOADS = ["int", "bytes-64", "bytes-1024", "object", "mixed"] as const;

export type Payload = (typeof PAYLOADS)[number];

/** One kind of payload. */
export interface Kind<T> {
  make(i: number): T;
  checksumOf(value: T): number;
}

// Reuses one buffer, since a send copies it, and creating one costs as much as a send.
function bytes(length: number): Kind<Uint8Array> {
  const made = new Uint8Array(length);
  return {
    make(i) {
      made[0] = i;
      made[length - 1] = i >> 8;
      return made;
    },
    checksumOf: (value) =>
      (value[0] as number) + (value[length - 1] as number) * 256 + value.length,
  };
}

const int: Kind<number> = { make: (i) => i, checksumOf: (value) => value };

/** A typical object: a few fields of different types. */
const object: Kind<{ id: number; name: string; active: boolean; scores: number[] }> = {
  make: (i) => ({ id: i, name: "goroutine", active: true, scores: [i, 1] }),
  checksumOf: ({ id, name, active, scores }) =>
    active ? id + name.length + (scores[0] as number) + (scores[1] as number) : Number.NaN,
};

/** The messages of a protocol: objects of four shapes, which alternate. */
type Mixed =
  | { readonly kind: "ping"; readonly id: number }
  | { readonly kind: "get"; readonly key: string; readonly request: number }
  | { readonly kind: "move"; readonly to: { readonly x: number; readonly y: number } }
  | { readonly kind: "tag"; readonly at: number; readonly tags: readonly string[] };

const mixed: Kind<Mixed> = {
  make(i) {
    if (i % 4 === 0) return { kind: "ping", id: i };
    if (i % 4 === 1) return { kind: "get", key: "k", request: i };
    if (i % 4 === 2) return { kind: "move", to: { x: i, y: 2 } };
    return { kind: "tag", at: i, tags: ["red", "green", "blue"] };
  },
  checksumOf(value) {
    if (value.kind === "ping") return value.id;
    if (value.kind === "get") return value.request + value.key.length;
    return value.kind === "move" ? value.to.x + value.to.y : value.at + value.tags.length;
  },
};

export const KINDS: Readonly<Record<Payload, Kind<unknown>>> = {
  int,
  "bytes-64": bytes(64),
  "bytes-1024": bytes(1024),
  object,
  mixed,
};

/** The sum of the weights of the first `count` payloads. */
export function weightOf(payload: Payload, count: number): number {
  let sum = 0;
  for (let i = 0; i < count; i++) sum += weightOfOne(payload, i);
  return sum;
}

// Independent of the programs' own functions, to check them.
function weightOfOne(payload: Payload, i: number): number {
  if (payload === "int") return i;
  if (payload === "mixed") return i + (i % 4);
  if (payload === "object") return 2 * i + "goroutine".length + 1;
  return (i % 65_536) + Number(payload.slice("bytes-".length));
}
