// A refusal names its cause and the remedy. A value that is not refused arrives, however its send is timed.

import { once } from "node:events";
import { openAsBlob } from "node:fs";
import { open } from "node:fs/promises";
import { runInNewContext } from "node:vm";
import { select, send } from "goroutine-kit";
import { describe, expect, it } from "vitest";
import {
  CannotCrossError,
  sharedChan,
  TransferLostError,
  transfer,
} from "../../../src/csp/parallel/index.ts";
import { hidesContent } from "../../../src/runtime/errors/hidden-content.ts";
import { SharedQueue } from "../../../src/threading/os/index.ts";

const moved = <T extends object>(object: T): T => transfer(object, [object]);

function detached(): Uint8Array {
  const bytes = new Uint8Array(8);
  structuredClone(bytes, { transfer: [bytes.buffer] });
  return bytes;
}

function locked(): ReadableStream {
  const stream = new ReadableStream();
  stream.getReader();
  return stream;
}

describe("a refusal", () => {
  it.each<[string, () => unknown, RegExp]>([
    ["a typed array in the list", () => moved(new Uint8Array(8)), /Uint8Array.*list its \.buffer/],
    ["a detached buffer", () => moved(detached().buffer), /transferred earlier.*a copy/],
    ["its view", () => ({ bytes: detached() }), /^value\.bytes\.buffer .*transferred earlier/],
    ["a bare view", detached, /^value\.buffer .*transferred earlier/],
    ["a stream without a list", () => new ReadableStream(), /wrap the whole value in transfer/],
    [
      "a port that is marked inside the value",
      () => ({ port: moved(new MessageChannel().port1) }),
      /^value\.port .*wrap the whole value in transfer/,
    ],
    ["a locked stream", () => moved(locked()), /it is locked/],
    ["a shared channel in the list", () => moved(sharedChan()), /leave it out of the list/],
  ])("explains %s", (_name, make, explanation) => {
    const channel = sharedChan<unknown>(1);
    const value = make();
    expect(() => channel.trySend(value)).toThrow(CannotCrossError);
    expect(() => channel.trySend(value)).toThrow(explanation);
    expect(channel.len).toBe(0);
  });

  it("gives the platform's reason for the Blob of a file", async () => {
    const blob = await openAsBlob(new URL(import.meta.url));
    expect(() => sharedChan(1).trySend(blob)).toThrow(/^value is .*Blob.*File-backed/);
  });

  it("does not recommend transfer for an object that cannot be transferred either", () => {
    const generator = (function* () {})();
    expect(() => sharedChan(1).trySend(generator)).toThrow(/cannot be sent to another thread/);
  });
});

describe("a buffer in several lists", () => {
  it("reaches the receivers of all values of a batch", async () => {
    const { buffer } = Uint8Array.of(1, 2, 3);
    const views = [0, 1, 2].map((at) => transfer(new Uint8Array(buffer, at, 1), [buffer]));
    const channel = sharedChan<Uint8Array>(3);
    await channel.sendBatch(views);
    expect((await channel.recvBatch(3)).map(([first]) => first)).toEqual([1, 2, 3]);
    expect(buffer.byteLength).toBe(0);
  });

  it("reaches the receiver of a send that has waited meanwhile", async () => {
    const bytes = Uint8Array.of(7);
    const [slow, quick] = [sharedChan<Uint8Array>(), sharedChan<Uint8Array>(1)];
    const waiting = slow.send(transfer(bytes, [bytes.buffer]));
    await quick.send(bytes);
    expect([await quick.recv(), await slow.recv()]).toEqual([Uint8Array.of(7), Uint8Array.of(7)]);
    await waiting;
    expect(bytes.length).toBe(0);
  });

  it("is moved by the one case of a select that sends it", async () => {
    const buffer = moved(new ArrayBuffer(4));
    const [one, other] = [sharedChan<ArrayBuffer>(), sharedChan<ArrayBuffer>(1)];
    await other.send(new ArrayBuffer(1));
    const selected = select({ one: send(one, buffer), other: send(other, buffer) });
    await other.recv();
    await selected;
    expect([buffer.byteLength, other.tryRecv()?.byteLength]).toEqual([0, 4]);
  });
});

describe("an object that the platform refuses only when it is moved", () => {
  it("fails both ends of a send that has waited, with the cause", async () => {
    const stream = new ReadableStream();
    const channel = sharedChan<ReadableStream>();
    const sent = channel.send(moved(stream)).catch((error: unknown) => error);
    stream.getReader();
    const errors = [await channel.recv().catch((error: unknown) => error), await sent];
    expect(errors).toEqual([expect.any(TransferLostError), expect.any(CannotCrossError)]);
    for (const error of errors) expect(String(error)).toMatch(/^(?!.*died).*locked/);
  });

  it.each<[string, (value: object) => unknown]>([
    ["send", (value) => sharedChan(1).send(value)],
    ["trySend", (value) => sharedChan(1).trySend(value)],
    ["sendBatch", (value) => sharedChan(2).sendBatch([value, "next"])],
    ["select", (value) => select({ only: send(sharedChan(1), value) })],
    ["put", (value) => new SharedQueue().put(value)],
  ])("fails %s", async (_name, put) => {
    const file = await open(new URL(import.meta.url));
    const reading = file.createReadStream();
    await expect((async () => put(moved(file)))()).rejects.toThrow(CannotCrossError);
    reading.destroy();
    await once(reading, "close");
  });
});

it("a transferred port that nobody will receive is closed", async () => {
  const { port1, port2 } = new MessageChannel();
  const queue = new SharedQueue();
  await queue.put(moved(port2));
  const closed = once(port1, "close");
  port1.onmessage = () => {};
  queue.shutdown({ immediate: true });
  await expect(closed).resolves.toHaveLength(1);
});

describe("an instance without public fields", () => {
  class Money {
    #cents = 5;
    get cents() {
      return this.#cents;
    }
  }
  class Counter {
    #count = 0;
    static next(counter: Counter) {
      return ++counter.#count;
    }
  }
  class Filter {
    static #made = 0;
    declare text?: string;
    static count() {
      return [++Filter.#made, ".#lock", "#fff;"];
    }
    matches(line: string) {
      return line.includes(this.#pattern());
    }
    #pattern() {
      return this.text ?? "#";
    }
  }
  const labelled = () => Object.assign(new Money(), { label: "a" });

  it.each<[string, unknown, string]>([
    ["a getter", new Money(), "value"],
    ["only methods", { counter: new Counter() }, "value.counter"],
    ["a base class", [new (class Euros extends Money {})()], "value[0]"],
    ["a sibling that has a public field", [labelled(), new Money()], "value[1]"],
    ["the platform", new Map([[1, new URLSearchParams("a=1")]]), "value.values()[0]"],
  ])("is refused if it has private ones: with %s", (_name, value, path) => {
    const channel = sharedChan<unknown>(1);
    expect(() => channel.trySend(value)).toThrow(
      expect.objectContaining({ name: "CannotCrossError", path }),
    );
  });

  it("says what to send instead", () => {
    expect(() => sharedChan<unknown>(1).trySend(new Money())).toThrow(
      /^value is an object of class Money, which would arrive empty: .* plain data$/,
    );
  });

  it.each([
    ["#n // cents\n get() { return this.#n }", true],
    ["#n /* cents */ = 1; get() { return this.#n }", true],
    ["get(){return this.#n}#n", true],
    ["static#n=0;static get(){return this.#n}", false],
  ])("is judged by the source %j, which no compiler has tidied", (body, hides) => {
    expect(hidesContent(runInNewContext(`new class {${body}}`))).toBe(hides);
  });

  it("arrives if it is really empty, or is part of an error", async () => {
    const channel = sharedChan<unknown>(1);
    const error = Object.assign(new Error("no funds"), {
      details: { row: 7, balance: new Money() },
    });
    await channel.send([new Filter(), Object.create(null), runInNewContext("({})"), error]);
    const [filter, bare, foreign, copy] = (await channel.recv()) as object[];
    expect([filter, bare, foreign, { ...copy }]).toEqual([
      {},
      {},
      {},
      { details: { row: 7, balance: {} } },
    ]);
  });
});
