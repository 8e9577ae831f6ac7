// The transport between nodes on worker threads. Here all nodes run on one thread.

import { describe, expect, it } from "vitest";
import { chan } from "../../../src/csp/index.ts";
import { sharedChan } from "../../../src/csp/parallel/index.ts";
import type { Message, NodeId } from "../../../src/raft/rules/index.ts";
import { packed } from "../../../src/raft/transport/frames.ts";
import { WorkerTransport } from "../../../src/raft/transport/worker.ts";

const bytes = (text: string) => new TextEncoder().encode(text);

const inboxesOf = (nodes: number, capacity = 64) =>
  new Map(Array.from({ length: nodes }, (_, i) => [i + 1, sharedChan<Uint8Array>(capacity)]));

/** Opens the transport. Returns channels of the messages delivered and of the nodes reported unreachable. */
async function open(transport: WorkerTransport) {
  const [messages, unreachable] = [chan<Message>(1_000), chan<NodeId>(1_000)];
  await transport.open({
    deliver: (message) => void messages.trySend(message),
    unreachable: (node) => void unreachable.trySend(node),
  });
  return { messages, unreachable };
}

const heartbeat = (from: NodeId, to: NodeId, round: number): Message => {
  return { kind: "heartbeat", from, to, term: 3, commit: 1, round, sentMs: 12.5 };
};

const append: Message = {
  kind: "append",
  from: 1,
  to: 2,
  term: 3,
  prevIndex: 6,
  prevTerm: 2,
  commit: 5,
  entries: [
    { index: 7, term: 2, kind: "command", data: bytes("set x") },
    { index: 8, term: 3, kind: "noop", data: new Uint8Array(0) },
  ],
};

describe("WorkerTransport", () => {
  it("delivers messages unchanged and in order", async () => {
    const inboxes = inboxesOf(2);
    const [one, two] = [new WorkerTransport(1, inboxes), new WorkerTransport(2, inboxes)];
    await open(one);
    const { messages } = await open(two);
    const sent = [append, ...Array.from({ length: 40 }, (_, i) => heartbeat(1, 2, i))];
    for (const message of sent) one.send(message);
    const got: unknown[] = [];
    for (const _ of sent) got.push(await messages.recv());
    expect(got).toEqual(sent);
    await one.close();
    await two.close();
  });

  it("drops messages to a full inbox, and reports the node as unreachable", async () => {
    const inboxes = inboxesOf(2, 3);
    const one = new WorkerTransport(1, inboxes);
    const { unreachable } = await open(one);
    for (let round = 1; round <= 5; round++) one.send(heartbeat(1, 2, round));
    expect([unreachable.tryRecv(), unreachable.tryRecv(), unreachable.tryRecv()]).toEqual([
      2,
      2,
      undefined,
    ]);
    expect(inboxes.get(2)?.len).toBe(3);
    await one.close();
  });

  it("reports unknown nodes and nodes with a closed inbox as unreachable", async () => {
    const inboxes = inboxesOf(2);
    const one = new WorkerTransport(1, inboxes);
    const { unreachable } = await open(one);
    inboxes.get(2)?.close();
    one.send(heartbeat(1, 2, 1));
    one.send(heartbeat(1, 9, 1));
    expect([unreachable.tryRecv(), unreachable.tryRecv()]).toEqual([2, 9]);
    await one.close();
  });

  it.each([
    ["bytes that cannot be decoded", new Uint8Array([0xc1])],
    ["a value that is not a message", packed(null)],
    ["a message of unknown kind", packed([99, 1, 2, 3])],
    ["too many entries", packed([4, 1, 2, 3, 0, 0, Array.from({ length: 12 }, () => 0), 0])],
  ])("skips %s", async (_what, invalid) => {
    const inboxes = inboxesOf(2);
    const two = new WorkerTransport(2, inboxes, { maxEntries: 2, maxBytes: 100 });
    const { messages } = await open(two);
    await inboxes.get(2)?.send(invalid);
    await inboxes.get(2)?.send(packed([7, 1, 2, 3, 1, 4, 12.5]));
    expect(await messages.recv()).toEqual(heartbeat(1, 2, 4));
    await two.close();
  });

  it("leaves messages that arrive after closing to the node's next transport", async () => {
    const inboxes = inboxesOf(2);
    const one = new WorkerTransport(1, inboxes);
    await open(one);
    const former = new WorkerTransport(2, inboxes);
    const { messages: before } = await open(former);
    await former.close();
    one.send(heartbeat(1, 2, 1));
    const next = new WorkerTransport(2, inboxes);
    const { messages } = await open(next);
    expect(await messages.recv()).toEqual(heartbeat(1, 2, 1));
    expect(before.len).toBe(0);
    await one.close();
    one.send(heartbeat(1, 2, 2));
    expect(inboxes.get(2)?.len).toBe(0);
    await next.close();
  });

  it("requires an inbox for its node, with a capacity above 0", () => {
    expect(() => new WorkerTransport(3, inboxesOf(2))).toThrow(
      "id must be a key of inboxes (1, 2), but got 3",
    );
    expect(() => new WorkerTransport(1, inboxesOf(2, 0))).toThrow("node 1 has a capacity of 0");
  });
});
