// The types of `parallel`, which reject functions whose arguments or result cannot be sent to another thread. The
// type checker fails if a line marked as an error has none.

import type { Blob as NodeBlob, File as NodeFile } from "node:buffer";
import type { Hash, KeyObject, webcrypto, X509Certificate } from "node:crypto";
import type { FileHandle } from "node:fs/promises";
import type { BlockList, SocketAddress } from "node:net";
import type { ELDHistogram, Histogram, RecordableHistogram } from "node:perf_hooks";
import { afterAll, describe, expect, expectTypeOf, it } from "vitest";
import type { SendChan } from "../../../src/csp/chan-types.ts";
import type { Context } from "../../../src/csp/context/index.ts";
import { type Checked, parallel, shutdown } from "../../../src/csp/parallel/index.ts";
import { add, double } from "./functions.ts";

afterAll(shutdown);

/** The names of those types that are accepted as an argument and as a result. */
type Accepted<Types> = {
  [Name in keyof Types]: unknown extends Checked<[Types[Name]], Types[Name]> ? Name : never;
}[keyof Types];

describe("the type of a parallel function", () => {
  it("returns a promise of the result, for every kind of function", async () => {
    expectTypeOf(add).parameters.toEqualTypeOf<[number, number]>();
    expectTypeOf(add).returns.toEqualTypeOf<Promise<number>>();
    expectTypeOf(double).returns.toEqualTypeOf<Promise<number>>();
    expect([await add(1, 2), await double(2)]).toEqual([3, 4]);
  });

  it("accepts arguments that can be sent", () => {
    interface Tree {
      readonly name: string;
      readonly children: readonly Tree[];
    }
    const takes = parallel(
      import.meta.url,
      (_tree: Tree, _out: SendChan<Map<string, Date>>, _ctx: Context, _bytes: Uint8Array) => {},
    );
    expectTypeOf(takes).parameter(0).toEqualTypeOf<Tree>();
    const optional = parallel(import.meta.url, (_n?: number, _options?: { deep?: boolean }) => {});
    expectTypeOf(optional).toBeCallableWith(1);
    expect(typeof takes).toBe("function");
  });

  it("accepts whatever the platform can transfer", () => {
    const takes = parallel(
      import.meta.url,
      (_file: FileHandle, _in: ReadableStream<string>, _both: { pipe: TransformStream }) =>
        new WritableStream<string>(),
    );
    expectTypeOf(takes).parameter(0).toEqualTypeOf<FileHandle>();
    expect(typeof takes).toBe("function");
  });

  it("accepts the objects that the platform copies", () => {
    interface Copied {
      key: KeyObject;
      keysInObject: { readonly keys: KeyObject[]; readonly spare?: KeyObject };
      certificate: X509Certificate;
      cryptoKey: CryptoKey | webcrypto.CryptoKey;
      webAssembly: WebAssembly.Memory | WebAssembly.Module;
      blob: Blob | File | NodeBlob | NodeFile;
      network: BlockList | SocketAddress;
      histogram: Histogram | RecordableHistogram;
      exception: DOMException;
      geometry: DOMMatrix | DOMPoint | DOMQuad | DOMRect;
      files: FileList | FileSystemDirectoryHandle | FileSystemFileHandle;
      media: EncodedAudioChunk | EncodedVideoChunk | ImageData | RTCCertificate;
    }
    expectTypeOf<Accepted<Copied>>().toEqualTypeOf<keyof Copied>();
  });

  it("rejects the objects that the platform refuses, or that lose methods", () => {
    interface Refused {
      hash: Hash;
      interval: ELDHistogram;
      url: URL;
      headers: Headers;
      table: WebAssembly.Table;
      path: Path2D;
      likeMemory: { grow(pages: number): number };
      besideKey: { key: KeyObject; sign(): void };
    }
    expectTypeOf<Accepted<Refused>>().toBeNever();
  });

  it("rejects arguments and results that cannot be sent", () => {
    // @ts-expect-error a function
    parallel(import.meta.url, (_callback: () => void) => {});
    // @ts-expect-error a function in an object
    parallel(import.meta.url, (_options: { readonly done?: (n: number) => void }) => {});
    // @ts-expect-error a symbol
    parallel(import.meta.url, (_key: symbol) => {});
    // @ts-expect-error a promise
    parallel(import.meta.url, (_later: Promise<number>) => {});
    // @ts-expect-error a result that is a function
    parallel(import.meta.url, () => () => {});
    expect(typeof parallel).toBe("function");
  });
});
