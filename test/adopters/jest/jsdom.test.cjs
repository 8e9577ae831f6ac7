/**
 * Jest's jsdom, which has no setImmediate, MessageChannel or TextEncoder, with and without fake timers.
 *
 * @jest-environment jsdom
 */

const { KvClient, KvServer } = require("goroutine-kit/raft/kv");
const { chan, go, sleep } = require("goroutine-kit");
const { parallel } = require("goroutine-kit/parallel");
const { newNode } = require("goroutine-kit/raft/csp");
const { Cluster, encodeCommand } = require("goroutine-kit/raft/simulation");
const { MemoryDisk, MemoryStorage } = require("goroutine-kit/raft/storage");
const { simulate } = require("goroutine-kit/testing");

jest.setTimeout(60_000);

async function countTo(count) {
  const numbers = chan();
  go(async () => {
    for (let n = 0; n < count; n++) await numbers.send(n);
    numbers.close();
  });
  let received = 0;
  for await (const _ of numbers) received++;
  return received;
}

test("goroutines run under fake timers, and after them", async () => {
  jest.useFakeTimers();
  expect(await countTo(100_000)).toBe(100_000);
  const slept = sleep(3_600_000);
  await jest.advanceTimersByTimeAsync(3_600_000);
  await slept;
  jest.useRealTimers();
  expect(await countTo(100_000)).toBe(100_000);
});

test("a simulated cluster commits", () =>
  simulate(7, async () => {
    const cluster = new Cluster({ makeNode: newNode, voters: 3 });
    await cluster.startAll();
    const { id } = await cluster.leader();
    await cluster.node(id).propose(encodeCommand({ kind: "set", key: "x", value: "1" }));
    expect(cluster.peek(id, "x")).toBe("1");
    await cluster.stopAll();
  }));

test("the store answers over TCP", async () => {
  const address = { host: "127.0.0.1", port: 0 };
  const server = new KvServer({
    id: 1,
    makeNode: newNode,
    storage: new MemoryStorage(new MemoryDisk()),
    listen: address,
    peers: new Map([[1, address]]),
    membership: "founder",
    electionTimeoutMs: 100,
    heartbeatMs: 20,
  });
  await server.start();
  const client = new KvClient({ nodes: [`127.0.0.1:${server.transport.address.port}`] });
  try {
    await client.set("greeting", "hello");
    expect(await client.getText("greeting")).toBe("hello");
  } finally {
    client.close();
    await server.stop();
  }
});

test("a call of a worker thread says why it cannot run", async () => {
  await expect(parallel(__filename, () => 1)()).rejects.toThrow("Jest's node environment");
});
