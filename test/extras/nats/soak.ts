// The soak test of queues on NATS: values pass through a queue while its servers and receivers are killed and
// suspended. Every value whose `send` has resolved must be handled, and the queue must be empty at the end.

import { type ChildProcess, spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { NatsQueue } from "../../../src/extras/nats/index.ts";
import { chan, sleep, WaitGroup } from "../../../src/index.ts";
import { connectTo, startServers } from "./server.ts";

export interface SoakOptions {
  /** The minimum number of values. Senders continue until all faults have happened. */
  readonly values: number;
  /** The number of servers that store each value. */
  readonly replicas: 1 | 3;
  /** The number of faults. */
  readonly faults: number;
  /** Returns an integer from 0 to `below` - 1. */
  readonly random: (below: number) => number;
}

export interface SoakAccount {
  /** The number of values that the server acknowledged, and the number of those that were never handled. */
  readonly stored: number;
  readonly lost: number;
  /** The number of values that were handled more than once. */
  readonly doubled: number;
  /** The number of values left in the queue. */
  readonly left: number;
  /** The number of receivers that ended without being killed. */
  readonly crashed: number;
  /** The number of faults by kind. */
  readonly faults: Readonly<Record<string, number>>;
}

const program = fileURLToPath(new URL("programs/receiver.ts", import.meta.url));

export async function soak({
  values,
  replicas,
  faults,
  random,
}: SoakOptions): Promise<SoakAccount> {
  const servers = await startServers(replicas);
  const ports = servers.map(({ port }) => port);
  const connection = await connectTo(ports);
  const queue = await NatsQueue.open<number>(connection, "soak", {
    replicas,
    ackWaitMs: 2000,
    capacity: 1000,
  });
  const handled = new Map<number, number>();
  const received = chan<void>(1);
  const receivers = new Set<ChildProcess>();
  let crashed = 0;
  const startReceiver = (): void => {
    const child = spawn(process.execPath, ["--import", "tsx", program, ...ports.map(String)], {
      stdio: ["pipe", "pipe", "inherit"],
    });
    receivers.add(child);
    child.once("exit", () => {
      if (!receivers.delete(child)) return;
      crashed++;
      startReceiver();
    });
    createInterface(child.stdout).on("line", (line) => {
      received.trySend();
      handled.set(Number(line), (handled.get(Number(line)) ?? 0) + 1);
    });
  };
  for (let i = 0; i < 2; i++) startReceiver();

  const happened: Record<string, number> = {};
  const faultKinds: Readonly<Record<string, () => Promise<void>>> = {
    async "server killed"() {
      const server = pick(servers, random);
      await server.kill();
      await sleep(random(500));
      await server.restart();
    },
    async "server suspended"() {
      const server = pick(servers, random);
      server.suspend();
      await sleep(200 + random(1000));
      server.resume();
    },
    async "receiver killed"() {
      const child = pick([...receivers], random);
      receivers.delete(child);
      child.kill("SIGKILL");
      startReceiver();
    },
  };

  const stored: number[] = [];
  const senders = new WaitGroup();
  let next = 0;
  let faultsRemain = true;
  for (let i = 0; i < 64; i++) {
    senders.go(async () => {
      while (faultsRemain || next < values) {
        const value = next++;
        await queue.send(value);
        stored.push(value);
      }
    });
  }
  await received.recv();
  for (let i = 0; i < faults; i++) {
    const [name, cause] = pick(Object.entries(faultKinds), random);
    happened[name] = (happened[name] ?? 0) + 1;
    await cause();
    await sleep(random(500));
  }
  faultsRemain = false;
  await senders.wait();

  // The values of a dead receiver are redelivered after ackWaitMs.
  let left = 1;
  for (let tries = 0; left > 0 && tries < 300; tries++) {
    const { waiting, delivered } = await retried(() => queue.status());
    left = waiting + delivered;
    if (left > 0) await sleep(100);
  }
  const children = [...receivers];
  receivers.clear();
  for (const child of children) child.kill("SIGKILL");
  await connection.close();
  for (const server of servers) await server[Symbol.asyncDispose]();
  return {
    stored: stored.length,
    lost: stored.filter((value) => !handled.has(value)).length,
    doubled: [...handled.values()].filter((times) => times > 1).length,
    left,
    crashed,
    faults: happened,
  };
}

/** Calls `attempt` until it succeeds, at most 60 times. */
async function retried<T>(attempt: () => Promise<T>): Promise<T> {
  for (let tries = 1; ; tries++) {
    try {
      return await attempt();
    } catch (error) {
      if (tries === 60) throw error;
      await sleep(500);
    }
  }
}

function pick<T>(from: readonly T[], random: (below: number) => number): T {
  return from[random(from.length)] as T;
}
