/**
 * Compile-time checks for values that cross between threads. Values that types cannot rule out are rejected
 * at run time by a CannotCrossError, which names the value and its path.
 */

import type { Port } from "./platform/start-data.ts";
import type { Handle } from "./wire/handles.ts";

/** Types that cross as a whole. A layer above adds its own: `More`. */
type Whole =
  | string
  | number
  | bigint
  | boolean
  | null
  | undefined
  | void
  | Handle
  | AbortSignal
  | Date
  | RegExp
  | Error
  | ArrayBuffer
  | SharedArrayBuffer
  | ArrayBufferView
  | Port
  | Blob
  | Recognisable<WebTransferable | NodeTransferable>
  | WebSerializable
  | NodeSerializable;

// The platform's classes are taken from the platform's own declarations, those of the DOM and those of Node. A project
// may have either or both, so neither is referred to by name.
type Global = typeof globalThis;

type WebTransferable = Global extends {
  Worker: { prototype: { postMessage(message: never, options?: infer Options): unknown } };
}
  ? ElementOf<Options extends { transfer?: infer List } ? List : never>
  : never;

type NodeModules = Global extends {
  process: { getBuiltinModule: { (id: never): infer Modules; (id: string): unknown } };
}
  ? Modules
  : never;

type NodeTransferable<Module = NodeModules> = Module extends {
  isMainThread: boolean;
  Worker: { prototype: { postMessage(value: never, list?: infer List): unknown } };
}
  ? ElementOf<List>
  : never;

type ElementOf<List> = List extends readonly (infer Element)[] ? Element : never;

// No declaration says which classes structured clone copies, so these are listed. Subclasses are included, and a class
// without methods, such as CryptoKey or SocketAddress, already passes as data.
type WebSerializable =
  | InstanceIn<Global, "BigInt" | "Boolean" | "Number" | "String">
  | InstanceIn<Global extends { WebAssembly: infer Namespace } ? Namespace : never, "Memory">
  | InstanceIn<Global, `DOM${"Matrix" | "Point" | "Rect"}ReadOnly` | "DOMQuad">
  | InstanceIn<Global, `Encoded${"Audio" | "Video"}Chunk`>
  | InstanceIn<Global, "FileList" | "FileSystemHandle" | "RTCCertificate">;

type NodeSerializable =
  InstanceIn<NodeModules, "Blob" | "BlockList" | "KeyObject" | "X509Certificate"> | NodeHistogram;

/** The histogram of `monitorEventLoopDelay` arrives without its methods `enable` and `disable`. */
type NodeHistogram<Module = NodeModules> = Module extends {
  monitorEventLoopDelay(): infer Interval;
  createHistogram(): infer Recordable;
}
  ? Pick<Recordable, keyof Recordable & keyof Interval> & { enable?: never }
  : never;

/** The instances of the classes with these names, as far as `Scope` declares them. */
type InstanceIn<Scope, Name> = Scope extends unknown
  ? InstanceOf<Scope[Name & keyof Scope]>
  : never;

type InstanceOf<Class> = Class extends { prototype: infer Instance }
  ? Recognisable<Instance>
  : never;

/** Leaves out the classes that are declared without members, since every object would match them. */
type Recognisable<T> = T extends unknown ? (object extends T ? never : T) : never;

/** Types that never cross. */
type Never =
  | ((...args: never[]) => unknown)
  | (abstract new (
      ...args: never[]
    ) => unknown)
  | symbol
  | PromiseLike<unknown>
  | WeakMap<WeakKey, unknown>
  | WeakSet<WeakKey>;

/** The depth to which a type is checked. Types can be recursive. */
type Levels = [1, 1, 1, 1, 1];
type Below<L extends unknown[]> = L extends [unknown, ...infer Rest] ? Rest : [];

/** `never` if `T` can cross, else the paths of the parts that cannot, as string literals. */
type Uncrossable<T, More, Path extends string, L extends unknown[]> = L extends []
  ? never
  : unknown extends T
    ? never
    : T extends Whole | More
      ? never
      : T extends Never
        ? Path
        : T extends ReadonlyMap<infer K, infer V>
          ?
              | Uncrossable<K, More, `${Path}.keys()`, Below<L>>
              | Uncrossable<V, More, `${Path}.values()`, Below<L>>
          : T extends ReadonlySet<infer V>
            ? Uncrossable<V, More, `${Path}.values()`, Below<L>>
            : T extends readonly (infer V)[]
              ? Uncrossable<V, More, `${Path}[]`, Below<L>>
              : {
                  [K in keyof T & string]: Uncrossable<T[K], More, `${Path}.${K}`, Below<L>>;
                }[keyof T & string];

type UncrossableArguments<A extends unknown[], More> = {
  [I in keyof A]-?: Uncrossable<A[I], More, `argument ${I & string}`, Levels>;
}[number];

/**
 * Names the parts of a signature that cannot cross. No function has this property, so the compiler reports
 * it.
 */
export interface CannotCross<Paths extends string> {
  readonly "cannot cross to another thread": Paths;
}

/**
 * `unknown` if the arguments and the result of a function can cross, else a type that no function satisfies.
 * `More` are additional types that cross as a whole.
 */
export type CheckedWith<More, A extends unknown[], R> = [
  UncrossableArguments<A, More> | Uncrossable<R, More, "result", Levels>,
] extends [never]
  ? unknown
  : CannotCross<UncrossableArguments<A, More> | Uncrossable<R, More, "result", Levels>>;
