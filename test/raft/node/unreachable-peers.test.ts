// Requests to a node whose peers have stopped. Each must end, with an error that names those peers and the reason.

import { describe, expect, it } from "vitest";
import { sleep } from "../../../src/index.ts";
import type { MembershipChange, RaftNode } from "../../../src/raft/node/index.ts";
import type { Message } from "../../../src/raft/rules/index.ts";
import { monotonicNow } from "../../../src/runtime/time/clock.ts";
import { simulate } from "../abandoning.ts";
import { bothRafts, type NewNode } from "../both-rafts.ts";
import { altered, HEARTBEAT_MS, startTrio } from "./trio.ts";

type Node = RaftNode<unknown>;

const TIMEOUT_MS = 150;
const limits = { maxTimeMs: 60_000 };
const seven = Uint8Array.of(7);
const errorOf = (result: Promise<unknown>) => result.catch((error: unknown) => error);
const change = (node: Node, kind: MembershipChange["kind"], id: number) =>
  node.changeMembership([{ kind, node: id }]);

/** Starts a cluster that node 1 leads. Its transports know which nodes have stopped, and that node 4 never ran. */
async function start(newNode: NewNode, forwardProposals = false) {
  const down = new Set([4]);
  const network: { isLost: (message: Message) => boolean } = { isLost: () => false };
  const { leader, followers } = await startTrio(newNode, (id, endpoint) => ({
    forwardProposals,
    random: () => id / 4,
    transport: {
      ...altered(endpoint, (message) => (network.isLost(message) ? null : message)),
      whyUnreachable: (node) => (down.has(node) ? `node ${node} is down` : null),
    },
  }));
  await leader.propose(seven);
  await sleep(HEARTBEAT_MS);
  const stop = async (...ids: number[]) => {
    for (const id of ids) down.add(id);
    for (const node of [leader, ...followers]) if (ids.includes(node.id)) await node.stop();
  };
  return { leader, follower: followers[0], network, stop };
}

const requests: Record<string, (node: Node) => Promise<unknown>> = {
  propose: (node) => node.propose(seven),
  read: (node) => node.read(() => 0),
  "adding a voter": (node) => change(node, "addVoter", 4),
  "removing a voter": (node) => change(node, "remove", 3),
  "a transfer to a given node": (node) => node.transferLeadership(2),
  "a transfer to any node": (node) => node.transferLeadership(null),
};

/** The error's name, the start of its message, the nodes that stop, and the request, which is made on node 1. */
const failures: [string, string, number[], (leader: Node) => Promise<unknown>][] = [
  [
    "TransferFailedError",
    "node 2 did not become leader",
    [2],
    (node) => node.transferLeadership(2),
  ],
  ["CatchUpError", "node 4 did not catch up", [4], (node) => change(node, "addVoter", 4)],
  ["OutcomeUnknownError", "the node lost its leadership", [2, 3], (node) => node.propose(seven)],
  ["ReadAbandonedError", "node 1 could not confirm", [2, 3], (node) => node.read(() => 0)],
  [
    "NoLiveMajorityError",
    "no majority of the new voters 1 2",
    [2],
    (node) => sleep(TIMEOUT_MS).then(() => change(node, "remove", 3)),
  ],
  [
    "ChangePendingError",
    "the configuration at index 3",
    [2, 3],
    (node) => Promise.race([change(node, "addLearner", 5), change(node, "addLearner", 6)]),
  ],
  [
    "TransferInProgressError",
    "leadership is being transferred to node 2",
    [2],
    (node) => Promise.race([node.transferLeadership(2), sleep(1).then(() => node.propose(seven))]),
  ],
  [
    "TransferInProgressError",
    "leadership is being transferred to node 3",
    [3],
    (node) => Promise.race([node.transferLeadership(3), node.transferLeadership(2)]),
  ],
  [
    "NoSuccessorError",
    "no voter except node 1",
    [2, 3],
    (node) => sleep(TIMEOUT_MS + HEARTBEAT_MS).then(() => node.transferLeadership(null)),
  ],
];

describe.each(bothRafts)("a node in %s", (_name, newNode) => {
  describe.each([false, true])("with forwardProposals: %s", (forwardProposals) => {
    it.each(Object.entries(requests))("ends %s if its followers have stopped", async (_, ask) => {
      // The outcome depends on whether the leader steps down before or after the request expires.
      for (let phaseMs = 0; phaseMs < TIMEOUT_MS; phaseMs += 30) {
        const run = async () => {
          const { leader, stop } = await start(newNode, forwardProposals);
          await sleep(phaseMs);
          await stop(2, 3);
          await sleep(HEARTBEAT_MS);
          const sinceMs = monotonicNow();
          expect(String(await errorOf(ask(leader)))).toContain("node 2 is down");
          expect(monotonicNow() - sinceMs).toBeLessThan(13 * TIMEOUT_MS);
        };
        await simulate(1, run, limits);
      }
    });

    it("ends a confirmed read if the others stop before they have sent its entries", () =>
      simulate(
        1,
        async () => {
          const { leader, follower, network, stop } = await start(newNode, forwardProposals);
          network.isLost = ({ kind, to }) => kind === "append" && to === follower.id;
          await leader.propose(seven);
          const outcome = errorOf(follower.read(() => 0));
          await sleep(10);
          await stop(1, 3);
          expect(String(await outcome)).toMatch(/; node 1 is down; node 3 is down$/);
        },
        limits,
      ));
  });

  it("lets a confirmed read wait for its entries as long as there is a leader", () =>
    simulate(1, async () => {
      const { leader, follower, network } = await start(newNode);
      network.isLost = ({ kind, to }) => kind === "append" && to === follower.id;
      await leader.propose(seven);
      const outcome = errorOf(follower.read(() => "served"));
      await sleep(30 * TIMEOUT_MS);
      network.isLost = () => false;
      expect(await outcome).toBe("served");
    }));

  it("completes a transfer although it hears of the new leader only after several timeouts", () =>
    simulate(1, async () => {
      const { leader, network } = await start(newNode);
      network.isLost = ({ kind, to }) => to === leader.id && kind !== "vote";
      const outcome = errorOf(leader.transferLeadership(2));
      await sleep(8 * TIMEOUT_MS);
      network.isLost = () => false;
      expect(await outcome).toBeUndefined();
    }));

  it("does not choose a successor that has just stopped", () =>
    simulate(1, async () => {
      const { leader, stop } = await start(newNode);
      await stop(2);
      await sleep(HEARTBEAT_MS + 5);
      await leader.transferLeadership(null);
      expect((await leader.status()).leader).toBe(3);
    }));

  it.each(failures)("names the stopped peers in %s: %s", (name, beginning, ids, ask) =>
    simulate(1, async () => {
      const { leader, stop } = await start(newNode);
      await stop(...ids);
      const error = (await errorOf(ask(leader))) as Error;
      const causes = ids.map((id) => `; node ${id} is down`).join("");
      expect(String(error)).toMatch(new RegExp(`^${name}: ${beginning}.*${causes}$`));
      expect(error.stack).toContain(error.message);
    }),
  );
});
