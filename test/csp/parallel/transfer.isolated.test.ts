// Transferred objects, and objects that only the platform can send. A transferred object stays with its sender if
// the send does not complete.

import { chan, recv, select, send, WaitGroup } from "goroutine-kit";
import { afterAll, describe, expect, it } from "vitest";
import { GOMAXPROCS, sharedChan, shutdown, transfer } from "../../../src/csp/parallel/index.ts";
import {
  giveBack,
  giveBackSpoilt,
  greet,
  increment,
  keepAndReturn,
  measure,
  openStreams,
  produce,
  readOne,
  receiveUnpolled,
  write,
} from "./transfer-functions.ts";

GOMAXPROCS(2);
afterAll(shutdown);

it("a DataView that has lost its bytes is refused as the only argument or result", async () => {
  const view = new DataView(new ArrayBuffer(100_000));
  expect(await giveBack(transfer(view, [view.buffer]) as never)).toBeInstanceOf(DataView);
  const refusal = {
    name: "CannotCrossError",
    message: expect.stringContaining("transferred earlier"),
  };
  await expect(giveBack(view as never)).rejects.toMatchObject(refusal);
  await expect(giveBackSpoilt()).rejects.toMatchObject(refusal);
});

it.each([false, true])(
  "a large result arrives as a copy of its own class (Buffer: %s)",
  async (asBuffer) => {
    const bytes = await keepAndReturn(asBuffer);
    expect([Buffer.isBuffer(bytes), bytes.buffer.byteLength]).toEqual([asBuffer, 399_900]);
    expect(new Set(bytes)).toEqual(new Set([7]));
  },
);

describe("a transferred buffer", () => {
  it.each(["blocking", "async"] as const)("moves to a worker and back (%s)", async (mode) => {
    const [to, from] = [sharedChan<ArrayBuffer>(2), sharedChan<ArrayBuffer>(2)];
    const done = increment(to, from, mode);
    for (let round = 0; round < 5; round++) {
      const { buffer } = Uint8Array.of(round, 41);
      await to.send(transfer(buffer, [buffer]));
      expect(buffer.byteLength).toBe(0);
      expect(new Uint8Array((await from.recv()) as ArrayBuffer)).toEqual(
        Uint8Array.of(round + 1, 42),
      );
    }
    to.close();
    await done;
  });

  it("wakes the worker that blocks for it", async () => {
    const to = sharedChan<ArrayBuffer>();
    const waits = receiveUnpolled(to);
    for (let round = 0; round < 100; round++) {
      const buffer = new ArrayBuffer(1);
      await to.send(transfer(buffer, [buffer]));
    }
    to.close();
    expect(await waits).toBeGreaterThan(0);
  });

  it("moves from one worker to another, in order", { tags: "slow-platform" }, async () => {
    const between = sharedChan<ArrayBuffer>(1);
    const measured = measure(between);
    await produce(between, [1, 2, 3, 4, 5]);
    expect(await measured).toEqual([1, 2, 3, 4, 5]);
  });

  it("stays with its sender if the send does not complete", async () => {
    const channel = sharedChan<ArrayBuffer>();
    const { buffer } = Uint8Array.of(1);
    const value = transfer(buffer, [buffer]);
    expect(channel.trySend(value)).toBe(false);
    const controller = new AbortController();
    const sending = channel.send(value, controller.signal);
    controller.abort(new Error("enough"));
    await expect(sending).rejects.toThrow("enough");
    const other = chan<number>(1);
    await other.send(1);
    const event = await select({ transfer: send(channel, value), other: recv(other) });
    expect(event.case).toBe("other");
    expect(buffer.byteLength).toBe(1);
  });

  it("can be received on the sending thread", async () => {
    const channel = sharedChan<ArrayBuffer>();
    const [a, b] = [new ArrayBuffer(1), new ArrayBuffer(2)];
    const sending = [channel.send(transfer(a, [a])), channel.send(transfer(b, [b]))];
    expect(channel.tryRecv()?.byteLength).toBe(1);
    expect((await channel.recv())?.byteLength).toBe(2);
    await Promise.all(sending);
    expect([a.byteLength, b.byteLength]).toEqual([0, 0]);
  });

  it("cannot be sent again by the sender", async () => {
    const channel = sharedChan<ArrayBuffer>(2);
    const buffer = new ArrayBuffer(1);
    await channel.send(transfer(buffer, [buffer]));
    await expect(channel.send(buffer)).rejects.toThrow("transfer: an object of class ArrayBuffer");
    expect(channel.len).toBe(1);
  });
});

describe.each([8, 65_536, 65_537])("a view of a transferred buffer of %i bytes", (size) => {
  it.each<[string, (buffer: ArrayBuffer) => Uint8Array]>([
    ["a part", (buffer) => new Uint8Array(buffer, 2, 3)],
    ["its start", (buffer) => new Uint8Array(buffer, 0, 3)],
    ["nothing", (buffer) => new Uint8Array(buffer, 4, 0)],
    ["all", (buffer) => new Uint8Array(buffer)],
    ["a part, as a Buffer", (buffer) => Buffer.from(buffer, 2, 3)],
  ])("arrives with the whole buffer if it shows %s", async (_name, viewOf) => {
    const bytes = () => Uint8Array.from({ length: size }, (_, at) => at + 1);
    const [view, expected] = [viewOf(bytes().buffer), viewOf(bytes().buffer)];
    const back = await giveBack(transfer(view, [view.buffer]));
    expect(view.buffer.byteLength).toBe(0);
    expect([back.constructor, back.byteOffset, back.length]).toEqual([
      expected.constructor,
      expected.byteOffset,
      expected.length,
    ]);
    expect(Buffer.compare(new Uint8Array(back.buffer), bytes())).toBe(0);
  });
});

it("a small transferred buffer stays resizable", async () => {
  const buffer = new ArrayBuffer(4, { maxByteLength: 16 });
  const back = await giveBack(transfer(new Uint8Array(buffer), [buffer]));
  expect(Reflect.get(back.buffer, "maxByteLength")).toBe(16);
});

describe("an object that only the platform can send", () => {
  it("can be part of a value: a MessagePort", async () => {
    const { port1, port2 } = new MessageChannel();
    const ports = sharedChan<{ port: MessagePort }>(1);
    const greeting = greet(ports);
    const message = new Promise((resolve) => {
      port1.onmessage = ({ data }) => resolve(data);
    });
    await ports.send(transfer({ port: port2 }, [port2]));
    expect(await message).toBe("hello");
    port1.close();
    await greeting;
  });

  it("arrives as an argument without a copy: a SharedArrayBuffer", async () => {
    const memory = new SharedArrayBuffer(1);
    await write({ memory });
    expect(new Uint8Array(memory)[0]).toBe(7);
  });

  it("arrives as one object if it is referenced twice: a Blob", async () => {
    const channel = sharedChan<Blob[]>(1);
    const blob = new Blob(["text"]);
    await channel.send([blob, blob]);
    const [a, b] = (await channel.recv()) as Blob[];
    expect(a).toBe(b);
    expect(await a?.text()).toBe("text");
  });
});

it.each([
  ["a channel", chan(), "a channel"],
  ["a wait group", new WaitGroup(), "an object of class WaitGroup"],
])("%s of one thread cannot be sent, and the error names its path", async (_name, local, named) => {
  const channel = sharedChan<unknown>(1);
  await expect(channel.send({ a: [local] })).rejects.toThrow(`value.a[0] is ${named}`);
});

describe("a stream that a worker has returned", () => {
  it("passes on chunks, errors and cancellation", async () => {
    const { input, output, broken } = await openStreams();
    const [writer, reader] = [input.getWriter(), output.getReader()];
    await writer.write(7);
    expect((await reader.read()).value).toBe(7);
    await reader.cancel("enough");
    await expect(writer.closed).rejects.toBe("enough");
    await expect(broken.getReader().closed).rejects.toBe("broken");
  });

  it("can still be cancelled after its worker has ended", async () => {
    const { silent, output } = await openStreams();
    await shutdown();
    await expect(output.getReader().read()).rejects.toThrow("ended before the stream");
    await expect(silent.cancel()).resolves.toBeUndefined();
  });

  it("can be passed on whole after one of its sides was used", async () => {
    const { transform } = await openStreams();
    const writer = transform.writable.getWriter();
    await writer.write(7);
    const channel = sharedChan<typeof transform>(1);
    await expect(channel.send(transfer(transform, [transform]))).rejects.toThrow("locked");
    writer.releaseLock();
    expect(transform.readable.locked).toBe(false);
    await channel.send(transfer(transform, [transform]));
    expect((await (await channel.recv())?.readable.getReader().read())?.value).toBe(7);
  });

  it("can be transferred natively after a look at its sides", async () => {
    const { transform } = await openStreams();
    expect([transform.readable.locked, transform.writable.locked]).toEqual([false, false]);
    const moved = structuredClone(transform, { transfer: [transform] });
    await moved.writable.getWriter().write(7);
    expect((await moved.readable.getReader().read()).value).toBe(7);
  });

  it("raises no error while it is idle, but fails to close after its worker has ended", async () => {
    const { input, transform } = await openStreams();
    const writers = [input.getWriter(), transform.writable.getWriter()];
    await shutdown();
    for (const writer of writers) {
      await expect(Promise.race([writer.closed, Promise.resolve("open")])).resolves.toBe("open");
      await expect(writer.close()).rejects.toThrow("ended before the stream");
    }
  });

  it("cancels the idle source of a pipe once its readable side has failed", async () => {
    const [piped, later] = [(await openStreams()).transform, (await openStreams()).transform];
    const reasons: unknown[] = [];
    const source = () => new ReadableStream<number>({ cancel: (why) => void reasons.push(why) });
    const reading = source().pipeThrough(piped).getReader().read().catch(String);
    await shutdown();
    expect(await reading).toMatch("TransferLostError");
    await expect(later.readable.getReader().read()).rejects.toThrow("ended before the stream");
    await expect(source().pipeTo(later.writable)).rejects.toThrow("ended before the stream");
    expect(reasons).toMatchObject([{ name: "TransferLostError" }, { name: "TransferLostError" }]);
  });

  it("fails when the worker ends, unless it was complete", async () => {
    const { silent, passedOn, empty, stuck, input, output, transform } = await openStreams();
    const endless = new ReadableStream({ pull: (out) => out.enqueue(1) });
    const pending = Promise.allSettled([silent.getReader().read(), endless.pipeTo(stuck)]);
    const complete = empty.getReader();
    await complete.closed;
    await shutdown();
    const later = await Promise.allSettled([
      output.getReader().read(),
      input.getWriter().write(1),
      transform.readable.getReader().read(),
      transform.writable.getWriter().write(1),
    ]);
    for (const outcome of [...(await pending), ...later])
      expect(outcome).toMatchObject({ reason: { name: "TransferLostError" } });
    expect((await complete.read()).done).toBe(true);
    await expect(readOne(transfer(passedOn, [passedOn]))).rejects.toThrow(
      "ended before the stream",
    );
  });
});
