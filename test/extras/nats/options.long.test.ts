// A misspelt option of a queue or a lease causes a warning.

import { expect, it } from "vitest";
import { json, NatsLeases, NatsQueue } from "../../../src/extras/nats/index.ts";
import { background } from "../../../src/index.ts";
import { spyOnWarnings } from "../../runtime/warnings.ts";
import { natsServer, Server } from "./server.ts";

it.runIf(natsServer !== null)("only unknown options cause a warning", async () => {
  await using server = await Server.start();
  const connection = await server.connect();
  const warn = spyOnWarnings();
  const queue = await NatsQueue.open(connection, "jobs", {
    codec: json,
    schema: undefined,
    capacity: 9,
    maxAttempts: 2,
    ackWaitMs: 1_000,
    replicas: 1,
    cancel: background(),
    maxDeliver: 2,
  } as never);
  await queue.send(1, undefined, { id: "a", msgID: "a" } as never);
  await (await queue.receiver({ window: 1, prefetch: 1 } as never)).close();
  const leases = await NatsLeases.open(connection, "leases", { replicas: 1, history: 1 } as never);
  await (await leases.acquire("a", undefined, { ttlMs: 1_000, ttl: 1 } as never)).release();
  expect(warn.mock.calls.map(([text]) => String(text).split(" is unknown")[0])).toEqual([
    'NatsQueue.open: the option "maxDeliver"',
    'send: the option "msgID"',
    'receiver: the option "prefetch"',
    'NatsLeases.open: the option "history"',
    'NatsLeases.acquire: the option "ttl"',
  ]);
});

it.runIf(natsServer !== null)(
  "the server gets durations as numbers, and accepts the longest delay",
  async () => {
    await using server = await Server.start();
    const connection = await server.connect();
    const minute = Temporal.Duration.from("PT1M");
    const queue = await NatsQueue.open(connection, "jobs", { ackWaitMs: minute });
    await expect(NatsQueue.open(connection, "jobs", { ackWaitMs: 1000 })).rejects.toThrow(
      "ackWaitMs is 60000",
    );
    for (const value of ["never", "soon"]) await queue.send(value);
    await using receiver = await queue.receiver();
    (await receiver.channel.recv())?.nack(1e12);
    (await receiver.channel.recv())?.nack(Temporal.Duration.from("PT0.1S"));
    using job = await receiver.channel.recv();
    expect([job?.value, job?.attempt]).toEqual(["soon", 2]);
    const leases = await NatsLeases.open(connection);
    await using _ = await leases.acquire("a", undefined, { ttlMs: minute });
    expect(await leases.tryAcquire("a")).toBeUndefined();
  },
);
