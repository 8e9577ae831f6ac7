// Watches and forwarded requests on a node that has lost the others: they move on, or end with the reason.

import { afterEach, expect, it } from "vitest";
import type { KvServer } from "../../../src/extras/kv/index.ts";
import { newNode } from "../../../src/raft/csp/index.ts";
import { describeAddress } from "../../../src/raft/transport/address.ts";
import { ServerCluster } from "./servers.ts";

let cluster: ServerCluster;
afterEach(() => cluster.stopAll());

const http = ({ httpAddress }: KvServer) => `http://127.0.0.1:${httpAddress?.port}`;

function isolate(lonely: KvServer): void {
  for (const { transport } of cluster.servers.values()) {
    const send = transport.send.bind(transport);
    transport.send = (message) => {
      if (![message.from, message.to].includes(lonely.node.id)) send(message);
    };
  }
}

it.each(["leader", "learner"])("watches leave a %s that is cut off, or fail", async (role) => {
  cluster = await ServerCluster.start(newNode, 3);
  const lonely = role === "leader" ? await cluster.leader() : await cluster.follower();
  if (role === "learner")
    await cluster.askLeader(({ node }) =>
      node.changeMembership([{ kind: "addLearner", node: lonely.node.id }]),
    );
  await cluster.client().set("mode", "A");
  const started = async (options = {}) => {
    const watch = cluster.client(options).watch({ key: "mode" }, 0);
    await watch.next();
    return watch;
  };
  const roaming = [];
  while (lonely.store.watchers === 0) roaming.push(await started());
  const bound = await started({
    nodes: [describeAddress(lonely.transport.address)],
    timeoutMs: 1_500,
  });
  const events = await fetch(`${http(lonely)}/watch`);
  isolate(lonely);
  expect(await events.text()).toMatch(/^: watching\nid: [1-9].*event: error\n.*is cut off/s);
  const others = [...cluster.addresses].filter(([id]) => id !== lonely.node.id);
  const version = await cluster
    .client({ nodes: others.map(([, address]) => describeAddress(address)) })
    .set("mode", "B");
  for (const watch of roaming) expect((await watch.next()).value.version).toBe(version);
  // A learner still names the leader, but its refusal does not send the client there.
  await expect(bound.next()).rejects.toThrow(/watch was not answered.*is cut off/);
});

it("a watch that cannot start ends with the reason", async () => {
  cluster = await ServerCluster.start(newNode, 1, { token: "secret" });
  await expect(cluster.client({ timeoutMs: 1_000 }).watch({ key: "a" }).next()).rejects.toThrow(
    "token",
  );
});

it("a request that was forwarded to a frozen leader ends once that is no longer the leader", async () => {
  cluster = await ServerCluster.start(newNode, 3);
  let response: Response;
  // Repeated if a busy machine has caused an election before the request.
  do {
    const [leader, follower] = [await cluster.leader(), await cluster.follower()];
    leader.service.command = () => {
      isolate(leader);
      return new Promise(() => {});
    };
    response = await fetch(`${http(follower)}/kv/a`, { method: "PUT", body: "1" });
    Reflect.deleteProperty(leader.service, "command");
  } while (response.status !== 504);
  expect(await response.text()).toContain("it is no longer the leader");
});
