// Work queues on NATS, tested with a nats-server that the suite starts.

import type { NatsConnection } from "@nats-io/transport-node";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import {
  bytes,
  ConnectionClosedError,
  type Delivery,
  InvalidValueError,
  NameError,
  NatsQueue,
  OptionError,
  QueueDeletedError,
  QueueMismatchError,
  type QueueOptions,
  type QueueStatus,
  type Receiver,
  type Schema,
  SendOutcomeUnknownError,
  ValueTooLargeError,
} from "../../../src/extras/nats/index.ts";
import {
  background,
  Canceled,
  DeadlineExceeded,
  recv,
  select,
  withCancel,
  withTimeout,
} from "../../../src/index.ts";
import { leakCheck } from "../../../src/testing/index.ts";
import { natsServer, Server } from "./server.ts";

if (natsServer === null) console.log("not run: queues on NATS, since nats-server is not installed");

let server: Server;
let nc: NatsConnection;
let count = 0;

/** Opens a new queue. */
function open<In, Out = In>(options: QueueOptions<In, Out> = {}): Promise<NatsQueue<In, Out>> {
  return NatsQueue.open<In, Out>(nc, `queue-${++count}`, options);
}

async function receive<T>(receiver: Receiver<T>): Promise<Delivery<T>> {
  const { value, ok } = await receiver.channel.recvOk();
  if (!ok) throw new Error("the receiver has ended", { cause: receiver.err() });
  return value;
}

/** Waits until the server has processed every acknowledgement. */
async function emptied(queue: { status(): Promise<QueueStatus> }): Promise<void> {
  await expect.poll(() => queue.status()).toEqual({ waiting: 0, delivered: 0 });
}

/** A schema that accepts numbers as text and outputs numbers. */
const numeric: Schema<string, number> = {
  "~standard": {
    validate: (value) =>
      Number.isFinite(Number(value))
        ? { value: Number(value) }
        : { issues: [{ message: "is not a number", path: ["count"] }] },
  },
};

describe.skipIf(natsServer === null)("a queue on NATS", () => {
  beforeAll(async () => {
    server = await Server.start();
    nc = await server.connect();
  });
  afterAll(() => server[Symbol.asyncDispose]());

  it("delivers every value once, in order, if it is acknowledged", async () => {
    const queue = await open<{ n: number }>();
    for (let n = 0; n < 100; n++) await queue.send({ n });
    await using receiver = await queue.receiver({ window: 16 });
    const seen: number[] = [];
    while (seen.length < 100) {
      using job = await receive(receiver);
      seen.push(job.value.n);
      job.ack();
    }
    expect(seen).toEqual([...Array(100).keys()]);
    await receiver.close();
    await emptied(queue);
  });

  it("redelivers a value whose handler ends without an acknowledgement", async () => {
    const queue = await open<string>();
    await queue.send("job");
    await using receiver = await queue.receiver();
    const handle = async () => {
      using job = await receive(receiver);
      if (job.attempt === 1) throw new Error("the handler has failed");
      await job.doubleAck();
      return job.value;
    };
    await expect(handle()).rejects.toThrow("the handler has failed");
    expect(await handle()).toBe("job");
    await emptied(queue);
  });

  it("can be a case of a select, and loses no value if another case is chosen", async () => {
    const queue = await open<string>();
    await using receiver = await queue.receiver();
    const [ctx, cancel] = withCancel(background());
    cancel();
    const cases = () => ({ job: recv(receiver.channel), stop: recv(ctx.done()) });
    expect((await select(cases())).case).toBe("stop");
    await queue.send("job");
    const job = await receive(receiver);
    expect([job.value, job.attempt]).toEqual(["job", 1]);
    job.ack();
  });

  it("delivers no more unacknowledged values than the receiver's window", async () => {
    const queue = await open<number>();
    for (let n = 0; n < 12; n++) await queue.send(n);
    await using receiver = await queue.receiver({ window: 4 });
    const first = await Promise.all([1, 2, 3, 4].map(() => receive(receiver)));
    await nc.flush();
    expect(receiver.channel.len).toBe(0);
    expect(await queue.status()).toEqual({ waiting: 8, delivered: 4 });
    for (const job of first) job.ack();
    expect((await receive(receiver)).value).toBe(4);
  });

  it("does not redeliver a value while it is handled, even after ackWaitMs", async () => {
    const queue = await open<string>({ ackWaitMs: 1000 });
    await queue.send("long");
    await using one = await queue.receiver();
    await using other = await queue.receiver();
    const { job } = await raceReceivers(one, other);
    const [ctx, cancel] = withTimeout(background(), 3000);
    using _ = cancel;
    const again = await Promise.allSettled([one.channel.recv(ctx), other.channel.recv(ctx)]);
    expect(again.map(({ status }) => status)).toEqual(["rejected", "rejected"]);
    await job.doubleAck();
    await emptied(queue);
  });

  it("redelivers at once, when a receiver is closed, the values that it had not handed out", async () => {
    const queue = await open<number>({ ackWaitMs: 1000 });
    for (let n = 0; n < 50; n++) await queue.send(n);
    const receiver = await queue.receiver({ window: 50 });
    const held = await receive(receiver);
    await receiver.close();
    expect(await receiver.channel.recv()).toBe(undefined);

    // The others are redelivered at once, not after ackWaitMs.
    await using next = await queue.receiver({ window: 50 });
    const seen = new Set<number>();
    while (seen.size < 49) {
      const job = await receive(next);
      seen.add(job.value);
      job.ack();
    }
    expect(seen.has(held.value)).toBe(false);
    await held.doubleAck();
    await emptied(queue);
  });

  it("stores a value once if it is sent again with the same id", async () => {
    const queue = await open<string>();
    for (let i = 0; i < 3; i++) await queue.send("job", undefined, { id: "order-7" });
    expect((await queue.status()).waiting).toBe(1);
  });

  it("blocks send while it is full", async () => {
    const queue = await open<number>({ capacity: 3 });
    for (let n = 0; n < 3; n++) await queue.send(n);
    const [ctx, cancel] = withTimeout(background(), 50);
    using _ = cancel;
    await expect(queue.send(99, ctx)).rejects.toBe(DeadlineExceeded);
    expect((await queue.status()).waiting).toBe(3);

    const sent = queue.send(3);
    await using receiver = await queue.receiver();
    (await receive(receiver)).ack();
    await sent;
  });

  it("exceeds its capacity by less than the number of concurrent senders", async () => {
    const name = `queue-${++count}`;
    const senders = 4;
    const queues = await Promise.all(
      Array.from({ length: senders }, () => NatsQueue.open<number>(nc, name, { capacity: 10 })),
    );
    const [ctx, cancel] = withTimeout(background(), 300);
    using _ = cancel;
    const flood = async (queue: NatsQueue<number>) => {
      for (;;) await queue.send(1, ctx);
    };
    await Promise.allSettled(queues.map(flood));
    const { waiting } = await queues[0]!.status();
    expect(waiting).toBeGreaterThanOrEqual(10);
    expect(waiting).toBeLessThan(10 + senders);
  });

  it("validates values with its schema and delivers the schema's output", async () => {
    const queue = await open({ schema: numeric });
    await expect(queue.send("many")).rejects.toThrow(
      new InvalidValueError(["count: is not a number"]),
    );
    await queue.send("7");
    await using receiver = await queue.receiver();
    const job = await receive(receiver);
    expect(job.value).toBe(7);
    job.ack();
  });

  it("moves values to failed if they are unreadable, out of attempts or rejected by fail", async () => {
    const queue = await open<number, number>({ maxAttempts: 2 });
    nc.publish(`queue.${queue.name}`, "{no JSON");
    await queue.send(1);
    await queue.send(2);
    await queue.send(3);
    await using receiver = await queue.receiver();
    for (let seen = 0; seen < 4; seen++) {
      using job = await receive(receiver);
      if (job.value === 2) await job.fail(new Error("no such account"));
      if (job.value === 3) await job.fail(Object.create(null));
    }

    await using failed = await (await queue.failed()).receiver({ window: 4 });
    const reasons: [string, number, string][] = [];
    for (let i = 0; i < 4; i++) {
      const { value } = await receive(failed);
      reasons.push([new TextDecoder().decode(value.data), value.attempts, value.error]);
    }
    reasons.sort(([a], [b]) => a.localeCompare(b));
    expect(reasons).toEqual([
      ["{no JSON", 1, expect.stringContaining("SyntaxError")],
      ["1", 2, "AttemptsError: delivered 2 times and never acknowledged"],
      ["2", 1, "Error: no such account"],
      ["3", 1, "{}"],
    ]);
    await emptied(queue);
  });

  it("moves a value to failed once, even if its block ends before that is done", async () => {
    const queue = await open<number>();
    await queue.send(1);
    await using receiver = await queue.receiver();
    let moved: Promise<void>;
    {
      using job = await receive(receiver);
      moved = job.fail("no");
    }
    await moved;
    await emptied(queue);
    expect(await (await queue.failed()).status()).toEqual({ waiting: 1, delivered: 0 });
  });

  it("returns a value to the queue if it cannot be moved to failed", async () => {
    const queue = await open<number>();
    await queue.send(1);
    await nc.request(
      `$JS.API.STREAM.CREATE.${queue.name}-failed`,
      JSON.stringify({ name: `${queue.name}-failed`, subjects: [`other.${queue.name}`] }),
    );
    await using receiver = await queue.receiver();
    const job = await receive(receiver);
    await expect(job.fail("no")).rejects.toBeInstanceOf(QueueMismatchError);
    using again = await receive(receiver);
    expect([again.value, again.attempt]).toEqual([1, 2]);
    again.ack();
  });

  it("copies bytes before send returns", async () => {
    const queue = await open<Uint8Array>({ codec: bytes });
    const buffer = Uint8Array.of(1, 2, 3);
    const sent = queue.send(buffer);
    buffer.fill(0);
    await sent;
    await using receiver = await queue.receiver();
    using job = await receive(receiver);
    expect([...job.value]).toEqual([1, 2, 3]);
    job.ack();
  });

  it("ends its receivers with QueueDeletedError when it is deleted", async () => {
    const queue = await open<number>();
    using subscribe = vi.spyOn(nc, "subscribe");
    const receiver = await queue.receiver();
    const next = receiver.channel.recv();
    await queue.delete();
    expect(await next).toBe(undefined);
    expect(receiver.err()).toBeInstanceOf(QueueDeletedError);
    await expect(receiver.close()).rejects.toBeInstanceOf(QueueDeletedError);
    const isOver = () => subscribe.mock.results.map(({ value }) => value.isClosed());
    await expect.poll(isOver).toEqual(subscribe.mock.results.map(() => true));
    expect(subscribe.mock.results.length).toBeGreaterThan(0);
    await expect(queue.send(1)).rejects.toBeInstanceOf(QueueDeletedError);
  });

  it("ends its receivers with ConnectionClosedError when the connection is closed", async () => {
    const own = await server.connect();
    const queue = await NatsQueue.open<number>(own, `queue-${++count}`);
    const receiver = await queue.receiver();
    await own.close();
    expect(await receiver.channel.recv()).toBe(undefined);
    expect(receiver.err()).toBeInstanceOf(ConnectionClosedError);
    await expect(queue.send(1)).rejects.toBeInstanceOf(ConnectionClosedError);
  });

  it("distinguishes a send that did not happen from one whose outcome is unknown", async () => {
    const own = await Server.start();
    await using _ = own;
    const queue = await NatsQueue.open<number>(await own.connect(), "jobs");
    const [before, cancel] = withCancel(background());
    cancel();
    await expect(queue.send(1, before)).rejects.toBe(Canceled);

    await own.kill();
    const [during, cancelDuring] = withTimeout(background(), 50);
    using __ = cancelDuring;
    const error = await queue.send(2, during, { id: "two" }).catch((thrown: unknown) => thrown);
    await own.restart();
    expect(error).toBeInstanceOf(SendOutcomeUnknownError);
    expect((error as SendOutcomeUnknownError).cause).toBe(during.err());
    await queue.send(2, undefined, { id: (error as SendOutcomeUnknownError).id });
    expect((await queue.status()).waiting).toBe(1);
  });

  it.for<[string, () => Promise<unknown>, new (...args: never[]) => Error]>([
    ["a name with a dot", () => NatsQueue.open(nc, "a.b"), NameError],
    ["an empty name", () => NatsQueue.open(nc, ""), NameError],
    ["a capacity of 0", () => open({ capacity: 0 }), OptionError],
    ["a maxAttempts of 0.5", () => open({ maxAttempts: 0.5 }), OptionError],
    ["an ackWaitMs of 10", () => open({ ackWaitMs: 10 }), OptionError],
    ["a window of 0", async () => (await open()).receiver({ window: 0 }), OptionError],
    ["a value without JSON", async () => (await open<unknown>()).send(undefined), TypeError],
    [
      "a value of 2 MB",
      async () => (await open<string>()).send("x".repeat(2e6)),
      ValueTooLargeError,
    ],
    [
      "an ackWaitMs that differs from that of the existing queue",
      async () => NatsQueue.open(nc, (await open()).name, { ackWaitMs: 5000 }),
      QueueMismatchError,
    ],
  ])("rejects %s", async ([, act, error]) => {
    await expect(act()).rejects.toBeInstanceOf(error);
  });

  it("cannot be opened on a server without JetStream", async () => {
    await using plain = await Server.start("--jetstream=false");
    await expect(NatsQueue.open(await plain.connect(), "jobs")).rejects.toThrow("not enabled");
  });

  it("leaves no goroutine behind when its receiver is closed", async () => {
    await using leaks = leakCheck();
    void leaks;
    const queue = await open<number>({ capacity: 10 });
    await queue.send(1);
    await using receiver = await queue.receiver();
    const job = await receive(receiver);
    job.ack();
    expect(job.value).toBe(1);
  });
});

/** Returns the first delivery of two receivers. */
async function raceReceivers<T>(one: Receiver<T>, other: Receiver<T>) {
  const event = await select({ one: recv(one.channel), other: recv(other.channel) });
  if (event.value === undefined) throw new Error("a receiver has ended");
  return { job: event.value };
}
