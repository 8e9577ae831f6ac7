// Stopping a server: it hands over its leadership, answers the requests in progress, and ends watches.

import { once } from "node:events";
import { createServer } from "node:http";
import { connect } from "node:net";
import { text } from "node:stream/consumers";
import { afterEach, describe, expect, it } from "vitest";
import type { KvServer } from "../../../src/extras/kv/server/server.ts";
import { NotLeaderError } from "../../../src/raft/rules/index.ts";
import { bothRafts } from "../../raft/both-rafts.ts";
import { ServerCluster } from "./servers.ts";

/** So long that no request times out. */
const electionTimeoutMs = 60_000;

let cluster: ServerCluster;
afterEach(() => cluster.stopAll());

const portOf = ({ httpAddress }: KvServer) => httpAddress?.port ?? 0;

/** Resolves when nothing listens at the port. */
async function untilRefused(port: number): Promise<void> {
  for (;;) {
    const socket = connect(port, "127.0.0.1");
    const isOpen = await new Promise((resolve) => {
      socket.once("connect", () => resolve(true)).once("error", () => resolve(false));
    });
    socket.destroy();
    if (!isOpen) return;
  }
}

describe.each(bothRafts)("stopping a server with a node in %s", (_, makeNode) => {
  it("transfers its leadership to another node if the first one does not respond", async () => {
    // Long enough that a busy machine does not change the leader.
    cluster = await ServerCluster.start(makeNode, 3, { electionTimeoutMs: 2_000 });
    const leader = await cluster.leader();
    const [first, second] = [...cluster.servers.values()]
      .filter((server) => server !== leader)
      .sort((a, b) => a.node.id - b.node.id) as [KvServer, KvServer];
    cluster.cut(leader, first);
    await leader.handOver();
    expect((await leader.node.status()).leader).toBe(second.node.id);
  });

  it("answers the requests in progress, and accepts no new ones", async () => {
    cluster = await ServerCluster.start(makeNode, 1, { electionTimeoutMs });
    const server = cluster.servers.get(1) as KvServer;
    const port = portOf(server);
    const socket = connect(port, "127.0.0.1");
    const head = "GET /status HTTP/1.1\r\nHost: localhost\r\nExpect: 100-continue\r\n";
    socket.write(`${head}Content-Length: 2\r\n\r\n`);
    // The server has read the headers, and waits for the body.
    expect(String((await once(socket, "data"))[0])).toContain("100 Continue");
    const stopped = cluster.stop(1);
    await untilRefused(port);
    const answer = text(socket);
    socket.write("{}");
    expect(await answer).toMatch(/^HTTP\/1.1 200 OK\r\n/);
    await stopped;
  });

  it("ends watches, so that clients can resume them on another node", async () => {
    cluster = await ServerCluster.start(makeNode, 1, { electionTimeoutMs });
    const server = cluster.servers.get(1) as KvServer;
    const watch = await fetch(`http://127.0.0.1:${portOf(server)}/watch?after=0`);
    await cluster.stop(1);
    expect(await watch.text()).toBe(": watching\nid: 0\n\n");
  });

  it("abandons a request that it forwarded to a leader that does not answer", async () => {
    cluster = await ServerCluster.start(makeNode, 1, { electionTimeoutMs: 200 });
    const server = cluster.servers.get(1) as KvServer;
    const leader = createServer((request, response) => {
      // These keep the request from timing out.
      const interim = setInterval(() => response.writeProcessing(), 1_000);
      request.socket.once("close", () => clearInterval(interim));
    });
    await once(leader.listen(0, "127.0.0.1"), "listening");
    const { port } = leader.address() as { port: number };
    server.service.leaderService = () => `127.0.0.1:${port}`;
    server.service.get = () => Promise.reject(new NotLeaderError(1, "follower", 2));
    const response = fetch(`http://127.0.0.1:${portOf(server)}/kv/a`).catch(() => "ended");
    const [request] = await once(leader, "request");
    const closed = once(request.socket, "close");
    await cluster.stop(1);
    await closed;
    expect(await response).toBe("ended");
    leader.close();
  });
});
