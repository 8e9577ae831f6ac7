// Machines that contend in a cluster of three, and receivers that close or get large values, on each installed server.

import { jetstreamManager } from "@nats-io/jetstream";
import { Kvm } from "@nats-io/kv";
import { headers, type Msg, type NatsConnection, TimeoutError } from "@nats-io/transport-node";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import {
  bytes,
  type Delivery,
  NatsLeases,
  NatsQueue,
  type Receiver,
  UnsafeServerError,
} from "../../../src/extras/nats/index.ts";
import { chan } from "../../../src/index.ts";
import { programs, Server, startServers } from "./server.ts";

if (!programs.some(({ isSafe }) => isSafe))
  console.log(
    "not run: leases with replicas, since NATS_SERVER_CURRENT names no nats-server of at least 2.9.21",
  );

const take = async <T>(receiver: Receiver<T>) => (await receiver.channel.recv()) as Delivery<T>;

/** Waits until the queue's only value is back, and returns the attempt of its next delivery. */
async function attemptOfReturned(queue: NatsQueue<number>) {
  await expect.poll(() => queue.status()).toEqual({ waiting: 1, delivered: 0 });
  await using next = await queue.receiver();
  return (await take(next)).attempt;
}

describe.each(programs)("a cluster of $version", ({ program, isSafe }) => {
  let servers: readonly Server[];
  let machines: NatsConnection[];
  let connection: NatsConnection;

  beforeAll(async () => {
    servers = await startServers(3, program);
    machines = await Promise.all(servers.map((server) => server.connect()));
    connection = machines[0] as NatsConnection;
    for (const machine of machines)
      await vi.waitFor(() => NatsQueue.open(machine, "first", { replicas: 3 }), {
        timeout: 50_000,
        interval: 200,
      });
  }, 60_000);
  afterAll(async () => {
    for (const server of servers) await server[Symbol.asyncDispose]();
  });

  const replicas = isSafe ? 3 : 1;

  it(`gives a lease with ${replicas} replicas to one machine in each round`, async () => {
    const buckets = await Promise.all(
      machines.map((each) => NatsLeases.open(each, "rounds", { replicas })),
    );
    for (let round = 0; round < 50; round++) {
      const held = await Promise.all(buckets.map((leases) => leases.tryAcquire("leader")));
      expect(held.filter(Boolean)).toHaveLength(1);
      for (const lease of held) await lease?.release();
    }
  });

  it(`${isSafe ? "opens" : "refuses"} a bucket with replicas, also one that exists already`, async () => {
    await new Kvm(connection as never).create("existing", { replicas: 3 });
    const outcomes = await Promise.allSettled([
      NatsLeases.open(connection, "existing"),
      NatsLeases.open(connection, "new", { replicas: 3 }),
    ]);
    for (const outcome of outcomes)
      expect(outcome).toMatchObject(
        isSafe ? { status: "fulfilled" } : { reason: expect.any(UnsafeServerError) },
      );
  });

  it("lets several machines open the same new bucket and queue at once", async () => {
    const opens = [1, 2, 3, 4].flatMap((round) =>
      [...machines, ...machines].flatMap((each) => [
        NatsLeases.open(each, `b${round}`, { replicas }),
        NatsQueue.open(each, `q${round}`, { replicas: 3 }),
      ]),
    );
    expect((await Promise.allSettled(opens)).filter(({ status }) => status === "rejected")).toEqual(
      [],
    );
  });

  it.each(["2.12.7", "2.12.9"])(
    "refuses even one replica on %s, also after a reconnection",
    async (version) => {
      const machine = await (servers[0] as Server).connect();
      const leases = await NatsLeases.open(machine, "versions");
      vi.spyOn(machine, "info", "get").mockReturnValue({ ...connection.info, version } as never);
      const refusal = `bucket versions: nats-server ${version} can overlook a stored key after a restart, so several machines could hold one lease; upgrade all servers to 2.12.11 or later`;
      await expect(NatsLeases.open(machine, "versions")).rejects.toThrow(refusal);
      await expect(leases.acquire("a")).rejects.toBeInstanceOf(UnsafeServerError);
      await using free = await (await NatsLeases.open(connection, "versions")).tryAcquire("a");
      expect(free).toBeDefined();
    },
  );

  it(`gives an ignored request a short timeout while it opens a bucket with ${replicas} replicas`, async () => {
    const machine = await (servers[0] as Server).connect();
    const request = machine.request.bind(machine);
    const ignored = new Map<string, number | undefined>();
    vi.spyOn(machine, "request").mockImplementation((subject, data, options) => {
      const kind = /STREAM\.(INFO|MSG\.GET)/.exec(subject)?.[1];
      if (kind === undefined || ignored.has(kind)) return request(subject, data, options);
      ignored.set(kind, options?.timeout);
      return Promise.reject(new TimeoutError());
    });
    await NatsLeases.open(machine, "ignoring", { replicas });
    expect([...ignored.keys()]).toEqual(isSafe ? ["INFO", "MSG.GET"] : ["INFO"]);
    expect(ignored.get("INFO")).toBe(500);
  });

  it("keeps no consumer of a machine that has waited for a lease", async () => {
    const leases = await NatsLeases.open(connection, "tidy");
    const manager = await jetstreamManager(connection);
    const consumers = async () => (await manager.streams.info("KV_tidy")).state.consumer_count;
    const held = await leases.acquire("a");
    expect(await consumers()).toBe(0);
    const waiting = leases.acquire("a");
    await expect.poll(consumers).toBe(1);
    await held.release();
    await (await waiting).release();
    await expect.poll(consumers, { timeout: 4_000 }).toBe(0);
  });

  it("does not take a refused renewal for a stored one", async () => {
    const machine = await (servers[0] as Server).connect();
    const lease = await (await NatsLeases.open(machine, "refused")).acquire("a", undefined, {
      ttlMs: 1_000,
    });
    const request = machine.request.bind(machine);
    vi.spyOn(machine, "request").mockImplementation((subject, data, options) => {
      options?.headers?.set("Nats-Expected-Last-Subject-Sequence", "999");
      return request(subject, data, options);
    });
    await using _ = await (await NatsLeases.open(connection, "refused")).acquire("a");
    expect(lease.context.err()).toBeDefined();
  });

  it("spends no attempt on values that a closed receiver had not handed out", async () => {
    const queue = await NatsQueue.open<number>(connection, "deployed", {
      maxAttempts: 2,
      replicas: 3,
    });
    const own = headers();
    own.set("Trace", "kept");
    // Unlike a plain request, `send` waits until the new stream listens.
    await queue.send(1);
    for (let value = 2; value <= 40; value++)
      await connection.request("queue.deployed", `${value}`, { headers: own, timeout: 5_000 });
    const handled: Delivery<number>[] = [];
    for (let deployment = 0; deployment < 4; deployment++) {
      const worker = await queue.receiver({ window: 64 });
      const job = await take(worker);
      await expect.poll(async () => (await queue.status()).waiting).toBe(0);
      await worker.close();
      await job.doubleAck();
      handled.push(job);
    }
    await expect.poll(() => queue.status()).toEqual({ waiting: 36, delivered: 0 });
    const last = await (await jetstreamManager(connection)).streams.getMessage("deployed", {
      last_by_subj: "queue.deployed",
    });
    expect(last?.header.get("Trace")).toBe("kept");
    await using worker = await queue.receiver({ window: 64 });
    while (handled.length < 40) handled.push(await take(worker));
    for (const job of handled) {
      expect([job.attempt, job.sequence]).toEqual([1, job.value]);
      job.ack();
    }
    expect(new Set(handled.map(({ value }) => value)).size).toBe(40);
  });

  it("spends no attempt if the server misses the first request of a closing receiver", async () => {
    const machine = await (servers[0] as Server).connect();
    const queue = await NatsQueue.open<number>(machine, "interrupted", { maxAttempts: 1 });
    await queue.send(1);
    const first = await queue.receiver();
    await expect.poll(() => first.channel.len).toBe(1);
    vi.spyOn(machine, "request").mockRejectedValueOnce(new TimeoutError());
    await first.close();
    expect(await attemptOfReturned(queue)).toBe(1);
  });

  // A cluster counts a value as delivered before it sends it. Later than a second, it even follows the end of its request.
  it.each([300, 1_300])(
    "spends no attempt on a value that is %i ms on its way to a closing receiver",
    async (delayMs) => {
      const machine = await (servers[0] as Server).connect();
      const queue = await NatsQueue.open<number>(machine, `on-its-way-${delayMs}`, {
        maxAttempts: 1,
      });
      await queue.send(1);
      const sent = chan<void>(1);
      const subscribe = machine.subscribe.bind(machine);
      vi.spyOn(machine, "subscribe").mockImplementationOnce((inbox, options) => {
        const callback = options?.callback as (error: Error | null, message: Msg) => void;
        const subscription = subscribe(inbox, {
          callback(error, message) {
            const arrive = () => {
              if (!subscription.isClosed()) callback(error, message);
            };
            if (message.subject === inbox) return arrive();
            setTimeout(arrive, delayMs);
            sent.trySend();
          },
        });
        return subscription;
      });
      const first = await queue.receiver({ window: 4 });
      await sent.recv();
      await first.close();
      expect(await attemptOfReturned(queue)).toBe(1);
    },
  );

  it("keeps the attempts of a value that a handler has returned", async () => {
    const queue = await NatsQueue.open<number>(connection, "returned", { maxAttempts: 2 });
    await queue.send(1);
    const first = await queue.receiver();
    (await take(first)).nack();
    await expect.poll(() => first.channel.len).toBe(1);
    await first.close();
    await using second = await queue.receiver();
    const job = await take(second);
    expect(job.attempt).toBe(2);
    job.nack(60_000);
    await expect.poll(() => queue.status()).toEqual({ waiting: 0, delivered: 1 });
  });

  it.each([undefined, 1_500_000])(
    "asks for few bytes at a time, when values grow and the consumer's limit is %s",
    async (limit) => {
      const name = `large-${limit}`;
      const queue = await NatsQueue.open<Uint8Array>(connection, name, { codec: bytes });
      if (limit !== undefined)
        await (await jetstreamManager(connection)).consumers.update(name, "workers", {
          max_bytes: limit,
        });
      for (let at = 0; at < 30; at++) await queue.send(new Uint8Array(at < 10 ? 1 : 900_000));
      const publish = vi.spyOn(connection, "publish");
      onTestFinished(() => publish.mockRestore());
      await using worker = await queue.receiver({ window: 256 });
      for (let at = 0; at < 30; at++) {
        const job = await take(worker);
        expect(job.attempt).toBe(1);
        job.ack();
      }
      const pulls = publish.mock.calls.filter(([subject]) => subject.includes(".MSG.NEXT."));
      expect(pulls.length).toBeGreaterThan(2);
      for (const [, terms] of pulls)
        expect(JSON.parse(terms as string).max_bytes).toBeLessThan(9e6);
    },
  );
});

it.each(programs)("$version keeps a held lease through a restart", async ({ program }) => {
  await using server = await Server.startProgram(program);
  const connection = await server.connect();
  const leases = await NatsLeases.open(connection);
  await (await leases.acquire("other")).release();
  await (await leases.acquire("a")).release();
  // As many renewals do, this fills the server's first block of 4 MiB.
  const keys = await new Kvm(connection as never).open("leases");
  for (let key = 0; key < 9; key++) await keys.put(`filler${key}`, new Uint8Array(500_000));
  await using held = await leases.acquire("a", undefined, { ttlMs: 600_000 });
  await server.kill("SIGTERM");
  await server.restart();
  const second = await NatsLeases.open(await server.connect());
  await using taken = await second.tryAcquire("a");
  expect([held.context.err(), taken?.token]).toEqual([undefined, undefined]);
});

it.skipIf(programs.length === 0)("the version of each server is known", () => {
  for (const { version } of programs) expect(version).toMatch(/v\d+\.\d+\.\d+/);
});
