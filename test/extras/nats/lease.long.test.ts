// Leases on NATS, tested with a nats-server that the suite starts.

import { jetstreamManager } from "@nats-io/jetstream";
import { Kvm } from "@nats-io/kv";
import type { NatsConnection } from "@nats-io/transport-node";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import {
  type Lease,
  LeaseLostError,
  NameError,
  NatsLeases,
  OptionError,
} from "../../../src/extras/nats/index.ts";
import { background, cause, DeadlineExceeded, sleep, withTimeout } from "../../../src/index.ts";
import { leakCheck } from "../../../src/testing/index.ts";
import { natsServer, Server } from "./server.ts";

if (natsServer === null) console.log("not run: leases on NATS, since nats-server is not installed");

/** A lease lives on the server's clock. With this time to live, a renewal is in time even on a busy machine. */
const PATIENT_TTL_MS = 6000;

let server: Server;
let nc: NatsConnection;
let leases: NatsLeases;

describe.skipIf(natsServer === null)("a lease on NATS", () => {
  beforeAll(async () => {
    server = await Server.start();
    nc = await server.connect();
    leases = await NatsLeases.open(nc);
  });
  afterAll(() => server[Symbol.asyncDispose]());

  it("has one holder at a time, each with a greater token", async () => {
    const counter = { holders: 0, most: 0 };
    const tokens: number[] = [];
    const work = async () => {
      await using lease = await leases.acquire("counter");
      counter.most = Math.max(counter.most, ++counter.holders);
      await nc.flush();
      tokens.push(lease.token);
      counter.holders--;
    };
    await Promise.all(Array.from({ length: 20 }, work));
    expect(counter).toEqual({ holders: 0, most: 1 });
    expect(tokens).toEqual([...new Set(tokens)].sort((a, b) => a - b));
    expect(tokens.length).toBe(20);
  });

  it("is not available to tryAcquire while it is held", async () => {
    const lease = await leases.tryAcquire("try");
    expect(lease).toBeDefined();
    expect(await leases.tryAcquire("try")).toBe(undefined);
    await lease?.release();
    await using next = await leases.tryAcquire("try");
    expect(next?.token).toBeGreaterThan(lease?.token ?? Number.POSITIVE_INFINITY);
  });

  /** Takes a lease of one second, and neither renews nor releases it. */
  async function abandon(name: string): Promise<number> {
    const dying = await server.connect();
    const lease = await (await NatsLeases.open(dying)).tryAcquire(name, { ttlMs: 1000 });
    await dying.close();
    return lease?.token ?? Number.NaN;
  }

  function setClockAhead(): void {
    const { now } = Date;
    const clock = vi.spyOn(Date, "now").mockImplementation(() => now() + 3_600_000);
    onTestFinished(() => clock.mockRestore());
  }

  it("of a dead holder goes to a program that polls, once it has watched for the whole time", async () => {
    const token = await abandon("polled");
    const beganMs = performance.now();
    const poll = () => leases.tryAcquire("polled");
    await using lease = await vi.waitUntil(poll, 10_000);
    expect(lease.token).toBeGreaterThan(token);
    expect(performance.now() - beganMs).toBeGreaterThanOrEqual(1000);
  });

  it("of a dead holder goes to programs that each try once", async () => {
    const token = await abandon("once");
    const tryOnce = async () => (await NatsLeases.open(nc)).tryAcquire("once");
    await using lease = await vi.waitUntil(tryOnce, 10_000);
    expect(lease.token).toBeGreaterThan(token);
  });

  it("of a live holder is not taken by a machine whose clock is ahead", async () => {
    await using lease = await leases.acquire("ahead", undefined, { ttlMs: 100_000 });
    setClockAhead();
    expect(await (await NatsLeases.open(nc)).tryAcquire("ahead")).toBe(undefined);
    expect(lease.context.err()).toBe(undefined);
  });

  it("of a live holder is not taken by a waiting machine whose clock is set forward", async () => {
    const { now } = Date;
    let stepMs = 0;
    using _clock = vi.spyOn(Date, "now").mockImplementation(() => now() + stepMs);
    await using _held = await leases.acquire("stepped", undefined, { ttlMs: 100_000 });
    const other = await NatsLeases.open(nc);
    const [ctx, cancel] = withTimeout(background(), 1500);
    using _ = cancel;
    const waiting = other.acquire("stepped", ctx).catch((error: unknown) => error);
    expect(await other.tryAcquire("stepped")).toBe(undefined);
    stepMs = 120_000;
    expect(await other.tryAcquire("stepped")).toBe(undefined);
    expect(await waiting).toBe(DeadlineExceeded);
  });

  it("is granted for much longer than its bucket's maximum age", async () => {
    await new Kvm(nc as never).create("brief", { ttl: 2000 });
    const bucket = await NatsLeases.open(nc, "brief");
    await using first = await bucket.acquire("a", undefined, { ttlMs: 6000 });
    await using second = await bucket.tryAcquire("b");
    expect([first.name, second?.name]).toEqual(["a", "b"]);
  });

  it("is kept beyond its bucket's maximum age, and lost before the bucket drops it", async () => {
    await new Kvm(nc as never).create("aging", { ttl: PATIENT_TTL_MS });
    const disconnected = await server.connect();
    const own = await NatsLeases.open(disconnected, "aging");
    const lease = await own.acquire("a", undefined, { ttlMs: 300_000 });
    const waiting = (await NatsLeases.open(nc, "aging")).acquire("a", undefined, { ttlMs: 1000 });
    await sleep(PATIENT_TTL_MS + 500);
    expect(lease.context.err()).toBe(undefined);
    disconnected.publish = () => {};
    await using _ = await waiting;
    expect(cause(lease.context)).toBeInstanceOf(LeaseLostError);
  });

  it("is renewed while its holder is alive", async () => {
    await using lease = await leases.acquire("long", undefined, { ttlMs: PATIENT_TTL_MS });
    const [ctx, cancel] = withTimeout(background(), 2 * PATIENT_TTL_MS);
    using _ = cancel;
    await expect(leases.acquire("long", ctx)).rejects.toBe(DeadlineExceeded);
    expect(lease.context.err()).toBe(undefined);
  });

  it("passes from a disconnected holder to another, after the context of the first is cancelled", async () => {
    await using own = await Server.start();
    const disconnected = await own.connect();
    const lost = await (await NatsLeases.open(disconnected)).acquire("leader", undefined, {
      ttlMs: 1000,
    });
    // The holder can no longer reach the server.
    disconnected.publish = () => {};
    const other = await (await NatsLeases.open(await own.connect())).acquire("leader");
    expect(lost.context.err()).toBeDefined();
    expect(cause(lost.context)).toBeInstanceOf(LeaseLostError);
    expect(other.token).toBeGreaterThan(lost.token);
    await other.release();
  });

  it("survives a restart of the server", async () => {
    await using own = await Server.start();
    const bucket = await NatsLeases.open(await own.connect());
    const lease = await bucket.acquire("leader", undefined, { ttlMs: 10_000 });
    await own.kill();
    const waiting = bucket.acquire("leader");
    await own.restart();
    await lease.release();
    await using next = await waiting;
    expect(next.token).toBeGreaterThan(lease.token);
  });

  it("is not acquired by a cancelled wait", async () => {
    const held = await leases.acquire("given-up");
    const [ctx, cancel] = withTimeout(background(), 50);
    using _ = cancel;
    await expect(leases.acquire("given-up", ctx)).rejects.toBe(DeadlineExceeded);
    await held.release();
    await using next = await leases.tryAcquire("given-up");
    expect(next).toBeDefined();
  });

  it("stops to watch the lease if its wait is cancelled at once", async () => {
    const bucket = await NatsLeases.open(nc, "cancelled");
    const controller = new AbortController();
    const acquired = bucket.acquire("a", controller.signal);
    controller.abort(new Error("enough"));
    await expect(acquired).rejects.toThrow("enough");
    await using _ = await bucket.acquire("b"); // takes the client as long as the other would have
    const manager = await jetstreamManager(nc);
    const watched = async () => {
      const consumers = await manager.consumers.list("KV_cancelled").next();
      return consumers.some((each) => each.push_bound === true);
    };
    await expect.poll(watched).toBe(false);
  });

  it.for<[string, () => Promise<Lease | undefined>, new (...args: never[]) => Error]>([
    ["a name with a space", () => leases.acquire("a b"), NameError],
    ["a ttlMs of 10", () => leases.acquire("a", undefined, { ttlMs: 10 }), OptionError],
  ])("cannot have %s", async ([, act, error]) => {
    await expect(act()).rejects.toBeInstanceOf(error);
  });

  it("leaves no goroutine behind after its release", async () => {
    await using leaks = leakCheck();
    void leaks;
    await using lease = await leases.acquire("leak");
    expect(lease.context.err()).toBe(undefined);
  });
});
