// The log keeps its copies of commands in slabs, but only where no code of the user can tell.
// @module-tag slow-platform

import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { sharedChan } from "../../../src/csp/parallel/index.ts";
import { sleep } from "../../../src/index.ts";
import { Intake } from "../../../src/raft/node/commands.ts";
import { configurationOf, type NodeOptions } from "../../../src/raft/node/index.ts";
import type { Reply } from "../../../src/raft/node/replies.ts";
import type { Message, Write } from "../../../src/raft/rules/index.ts";
import {
  DiskStorage,
  MemoryDisk,
  MemoryStorage,
  nodeDirectory,
} from "../../../src/raft/storage/index.ts";
import { MemoryNetwork, TcpTransport, WorkerTransport } from "../../../src/raft/transport/index.ts";
import { simulate } from "../../../src/testing/index.ts";
import { bothRafts, type NewNode } from "../both-rafts.ts";

type Parts = Partial<NodeOptions<unknown>>;

const TCP = { id: 1, cluster: "test", listen: { host: "127.0.0.1", port: 0 } };
const tcp = () => new TcpTransport(TCP);
const disk = () => new DiskStorage(nodeDirectory("never opened"));
const commandOf = (n: number, bytes = 100) => new Uint8Array(bytes).fill(n);
const isView = (data: Uint8Array) => data.buffer.byteLength > data.length;

class OwnTransport extends TcpTransport {
  override send(message: Message): void {
    super.send(message);
  }
}

class OwnStorage extends DiskStorage {
  override write(writes: readonly Write[]): Promise<void> {
    return super.write(writes);
  }
}

const spread = <T extends object>(inner: T): T => ({ ...inner });

/** A Proxy that forwards all properties. */
function proxied<T extends object>(inner: T): T {
  return new Proxy(inner, {
    get(target, name) {
      const value = Reflect.get(target, name);
      return typeof value === "function" ? value.bind(target) : value;
    },
  });
}

function queuesView(intake: Intake, command: Uint8Array = commandOf(1)): boolean {
  const queued = intake.proposalOf(command, { settled: false } as Reply<unknown>)?.command;
  expect([...(queued ?? [])]).toEqual([...command]);
  return isView(queued as Uint8Array);
}

const intakeOf = (parts: Parts = {}) => new Intake({ transport: tcp(), storage: disk(), ...parts });

describe("a command", () => {
  it.each<[string, () => Parts]>([
    ["TcpTransport and DiskStorage", () => ({})],
    [
      "WorkerTransport",
      () => ({ transport: new WorkerTransport(1, new Map([[1, sharedChan<Uint8Array>(1)]])) }),
    ],
    [
      "a subclass that sees no entries",
      () => ({ transport: new (class extends TcpTransport {})(TCP) }),
    ],
    [
      "a subclass that opts in",
      () => ({ transport: Object.assign(new OwnTransport(TCP), { acceptsViews: true }) }),
    ],
  ])("is copied into a slab with %s", (_name, parts) => {
    expect(queuesView(intakeOf(parts()))).toBe(true);
  });

  it.each<[string, () => Parts]>([
    ["a subclass that overrides send", () => ({ transport: new OwnTransport(TCP) })],
    ["a subclass that overrides write", () => ({ storage: new OwnStorage(nodeDirectory("none")) })],
    ["an added writeNow", () => ({ storage: Object.assign(disk(), { writeNow: () => false }) })],
    ["a spread transport", () => ({ transport: spread(tcp()) })],
    ["a spread storage", () => ({ storage: spread(disk()) })],
    ["a proxied transport", () => ({ transport: proxied(tcp()) })],
    ["a proxied storage", () => ({ storage: proxied(disk()) })],
    ["a Proxy of methods", () => ({ transport: new Proxy(tcp(), { get: () => () => {} }) })],
    [
      "a built-in that opts out",
      () => ({ storage: Object.assign(disk(), { acceptsViews: false }) }),
    ],
    [
      "a MemoryNetwork, which hands it to other nodes",
      () => ({ transport: new MemoryNetwork().endpoint(1) }),
    ],
    [
      "a MemoryDisk, which its owner can read",
      () => ({ storage: new MemoryStorage(new MemoryDisk()) }),
    ],
    ["an observer", () => ({ observer: { turned() {} } })],
  ])("has its own buffer with %s", (_name, parts) => {
    expect(queuesView(intakeOf(parts()))).toBe(false);
  });

  it.each(["instance", "prototype"])("has its own buffer once send is replaced on the %s", (on) => {
    const transport = tcp();
    const intake = intakeOf({ transport });
    expect(queuesView(intake)).toBe(true);
    const spy = vi.spyOn(on === "instance" ? transport : TcpTransport.prototype, "send");
    onTestFinished(() => spy.mockRestore());
    expect(queuesView(intake)).toBe(false);
  });

  it("is copied into a slab if it has 65 to 2,048 bytes", () => {
    const packed = [0, 64, 65, 2_048, 2_049].map((n) => queuesView(intakeOf(), commandOf(1, n)));
    expect(packed).toEqual([false, false, true, true, false]);
  });
});

/** Starts a cluster of one, and collects what `apply` gets. */
async function startAlone(
  newNode: NewNode,
  parts: Parts & Pick<NodeOptions<unknown>, "storage" | "transport">,
) {
  const applied: Uint8Array[] = [];
  const node = newNode<unknown>({
    id: 1,
    bootstrap: configurationOf([1]),
    electionTimeoutMs: 10,
    heartbeatMs: 5,
    stateMachine: {
      apply: (command) => applied.push(command),
      capture: () => () => new Uint8Array(),
      restore() {},
    },
    ...parts,
  });
  await node.start();
  while ((await node.status()).role !== "leader") await sleep(1);
  await node.applied((await node.status()).lastIndex);
  return { node, applied };
}

describe.each(bothRafts)("the slabs of a node in %s", (_name, newNode) => {
  it("reach neither the caller nor apply, and are written to disk entry by entry", async () => {
    const folder = await mkdtemp(join(tmpdir(), "slabs-"));
    onTestFinished(() => rm(folder, { recursive: true }));
    const start = () =>
      startAlone(newNode, { transport: tcp(), storage: new DiskStorage(nodeDirectory(folder)) });
    const commands = Array.from({ length: 200 }, (_, n) => commandOf(n, 65 + n));
    const first = await start();
    const reused = Buffer.alloc(300);
    await Promise.all(
      commands.map(({ length }, n) => first.node.propose(reused.fill(n).subarray(0, length))),
    );
    await first.node.stop();
    const second = await start();
    await second.node.stop();
    for (const { applied } of [first, second]) {
      expect(applied).toStrictEqual(commands);
      expect(applied.filter(isView)).toEqual([]);
    }
  });

  it.each([
    ["cancelled", 100, true],
    ["refused", 101, false],
  ])("keep no room for commands that were %s", async (_what, bytes, isCancelled) => {
    const memory = new MemoryDisk();
    await simulate(1, async () => {
      const opted = { acceptsViews: true, maxCommandBytes: 100 };
      const { node } = await startAlone(newNode, {
        transport: Object.assign(new MemoryNetwork().endpoint(1), opted),
        storage: Object.assign(new MemoryStorage(memory), opted),
      });
      for (let n = 0; n < 200; n++) {
        const controller = new AbortController();
        const calls = [node.propose(commandOf(n))];
        for (let lost = 0; lost < 5; lost++)
          calls.push(node.propose(commandOf(255, bytes), controller.signal));
        if (isCancelled) controller.abort();
        await Promise.allSettled(calls);
      }
      await node.stop();
    });
    const kept = memory
      .recovered()
      .entries.flatMap(({ kind, data }) => (kind === "command" ? [data] : []));
    expect(kept).toEqual(Array.from({ length: 200 }, (_, n) => commandOf(n)));
    // 20,000 bytes fill one slab of 16 KiB and begin another.
    expect(new Set(kept.map(({ buffer }) => buffer)).size).toBe(2);
  });
});
