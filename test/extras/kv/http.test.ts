// The HTTP interface of the key-value store: keys, conditions, sessions, errors, watches and the administration of the
// cluster.

import { once } from "node:events";
import { request as askRaw } from "node:http";
import { connect } from "node:net";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import type { KvServer } from "../../../src/extras/kv/server/server.ts";
import { encodeCommand } from "../../../src/extras/kv/store/commands.ts";
import { decodeBackup } from "../../../src/extras/kv/store/image.ts";
import { KvStore } from "../../../src/extras/kv/store/store.ts";
import { newNode } from "../../../src/raft/csp/index.ts";
import { MemoryDisk, MemoryStorage } from "../../../src/raft/storage/memory.ts";
import { describeAddress } from "../../../src/raft/transport/address.ts";
import { freePorts } from "../../free-ports.ts";
import { ServerCluster } from "./servers.ts";

let cluster: ServerCluster;
let leader: KvServer;
let follower: KvServer;

// Long enough that a busy machine does not change the leader.
const STABLE_MS = 2_000;

beforeAll(() => startCluster(STABLE_MS));
afterAll(() => cluster.stopAll());

async function startCluster(electionTimeoutMs: number): Promise<void> {
  cluster = await ServerCluster.start(newNode, 3, {
    electionTimeoutMs: Temporal.Duration.from({ milliseconds: electionTimeoutMs }),
  });
  await findLeader();
  for (const { transport } of cluster.servers.values())
    while (transport.peers().some(({ connected }) => !connected)) await new Promise(setImmediate);
}

/** Replaces the shared cluster for the current test, which may then damage it. */
async function useOwnCluster(electionTimeoutMs = 300): Promise<void> {
  const shared = { cluster, leader, follower };
  onTestFinished(async () => {
    const own = cluster;
    ({ cluster, leader, follower } = shared);
    if (own !== cluster) await own.stopAll();
  });
  await startCluster(electionTimeoutMs);
}

async function findLeader(): Promise<void> {
  leader = await cluster.leader();
  follower = await cluster.follower();
}

function url(path: string, server: KvServer = leader): string {
  if (server.httpAddress === null) throw new Error("the server serves no HTTP");
  return `http://${describeAddress(server.httpAddress)}${path}`;
}

async function request(path: string, init: RequestInit = {}, server: KvServer = leader) {
  const response = await fetch(url(path, server), init);
  expect(response.headers.get("cache-control")).toBe("no-store");
  const text = await response.text();
  const isJson = response.headers.get("content-type") === "application/json";
  return {
    status: response.status,
    headers: response.headers,
    text,
    json: isJson ? JSON.parse(text) : null,
  };
}

const put = (path: string, body: string, headers: Record<string, string> = {}) =>
  request(path, { method: "PUT", body, headers });

describe("keys", () => {
  it("are set, read and deleted, with any bytes as values", async () => {
    const bytes = new Uint8Array([0, 255, 10, 13]);
    const first = await request("/kv/a%2Fb%20c", { method: "PUT", body: bytes });
    expect(first).toMatchObject({ status: 201, json: { former: 0 } });
    const response = await fetch(url("/kv/a/b%20c"));
    expect(response.status).toBe(200);
    expect(response.headers.get("etag")).toBe(`"${first.json.version}"`);
    expect(new Uint8Array(await response.arrayBuffer())).toEqual(bytes);
    expect(await put("/kv/a/b%20c", "text")).toMatchObject({ status: 200 });
    expect((await request("/kv/a/b%20c")).text).toBe("text");
    const deleted = await request("/kv/a/b%20c", { method: "DELETE" });
    expect(deleted.json.former).toBeGreaterThan(0);
    expect(await request("/kv/a/b%20c")).toMatchObject({
      status: 404,
      json: { error: "absent", message: 'there is no key "a/b c"' },
    });
  });

  it("are described by HEAD without their value", async () => {
    await put("/kv/head", "12345");
    const response = await fetch(url("/kv/head"), { method: "HEAD" });
    expect(response.status).toBe(200);
    expect(await response.text()).toBe("");
  });

  it("are read with any consistency, and from followers", async () => {
    await put("/kv/c", "1");
    for (const consistency of ["quorum", "lease", "local"])
      expect((await request(`/kv/c?consistency=${consistency}`)).text).toBe("1");
    expect((await request("/kv/c", {}, follower)).text).toBe("1");
    expect((await request("/kv/c?consistency=hope")).json).toEqual({
      error: "input",
      message: 'consistency must be one of quorum, lease, local, but got the string "hope"',
    });
  });

  it("are listed in order, with values as text if they are UTF-8 and otherwise as base64", async () => {
    await put("/kv/list/2", "zwei");
    await put("/kv/list/1", "eins");
    await request("/kv/list/3", { method: "PUT", body: new Uint8Array([255, 254]) });
    const { json } = await request("/kv?prefix=list/&limit=10");
    expect(json.entries.map((entry: object) => ({ ...entry, version: 0 }))).toEqual([
      { key: "list/1", version: 0, value: "eins" },
      { key: "list/2", version: 0, value: "zwei" },
      { key: "list/3", version: 0, base64: "//4=" },
    ]);
    expect((await request("/kv?prefix=list/&limit=1&from=list/2")).json.entries.length).toBe(1);
    expect(await request("/kv?limit=0")).toMatchObject({ status: 400 });
    expect(await request("/kv?limit=many")).toMatchObject({ status: 400 });
  });
});

it.each([
  "/",
  "/kv",
  "/kv/absent",
  "/kv/cached",
  "/watch",
  "/status",
  "/health",
  "/ready",
  "/metrics",
  "/backup",
  "/nothing",
])("no cache may keep an answer for %s", async (path) => {
  await put("/kv/cached", "1");
  for (const server of [leader, follower])
    for (const init of [
      {},
      { method: "HEAD" },
      { method: "POST" },
      { headers: { "if-none-match": "*" } },
    ]) {
      const response = await fetch(url(path, server), init);
      await response.body?.cancel();
      expect(response.headers.get("cache-control")).toBe("no-store");
    }
});

describe("conditions", () => {
  it("check a version, an absent key or a value", async () => {
    const created = await put("/kv/if", "1", { "if-none-match": "*" });
    expect(created.status).toBe(201);
    const again = await put("/kv/if", "2", { "if-none-match": "*" });
    expect(again).toMatchObject({
      status: 412,
      json: { error: "unmet", version: created.json.version },
    });
    const etag = created.headers.get("etag") as string;
    expect((await put("/kv/if", "3", { "if-match": etag })).status).toBe(200);
    expect((await put("/kv/if", "4", { "if-match": etag })).status).toBe(412);
    expect((await put("/kv/if?expected=3", "5")).status).toBe(200);
    expect((await put("/kv/if?expected=3", "6")).status).toBe(412);
    expect(
      (await request("/kv/if", { method: "DELETE", headers: { "if-match": etag } })).status,
    ).toBe(412);
    expect((await request("/kv/if?expected=5", { method: "DELETE" })).status).toBe(200);
  });

  it.each([
    ["If-Match without a version", "/kv/x", { "if-match": "soon" }],
    ["If-None-Match without a version", "/kv/x", { "if-none-match": '"1" "2"' }],
    ["two conditions", "/kv/x?expected=1", { "if-match": "1" }],
  ])("are rejected if they have %s", async (_, path, headers) => {
    expect(await put(path, "v", headers)).toMatchObject({ status: 400, json: { error: "input" } });
  });
});

describe("sessions", () => {
  it("make a change once even if it is sent twice", async () => {
    const { json } = await request("/sessions", { method: "POST" });
    const headers = { session: String(json.session), serial: "1" };
    const first = await put("/kv/once", "1", headers);
    await put("/kv/once", "between");
    const second = await put("/kv/once", "1", headers);
    expect(second.json).toEqual(first.json);
    expect((await request("/kv/once")).text).toBe("between");
    expect((await put("/kv/once", "2", { ...headers, serial: "2" })).status).toBe(200);
    const old = await put("/kv/once", "1", headers);
    expect(old).toMatchObject({ status: 409, json: { error: "acknowledged" } });
  });

  it("answer a repeated change even if the store is full by now", async () => {
    const { json } = await request("/sessions", { method: "POST" });
    const headers = { session: String(json.session), serial: "1" };
    const first = await put("/kv/once", "1", headers);
    const { service } = leader;
    const { limits } = service;
    Object.assign(service, { limits: { ...limits, maxStoreBytes: leader.store.bytes } });
    expect(await put("/kv/twice", "1")).toMatchObject({ status: 507, json: { error: "quota" } });
    expect((await put("/kv/once", "1", headers)).json).toEqual(first.json);
    Object.assign(service, { limits });
  });

  it("are rejected if they are unknown or lack a serial number", async () => {
    const unknown = await put("/kv/once", "1", { session: "999999", serial: "1" });
    expect(unknown).toMatchObject({ status: 409, json: { error: "expired" } });
    expect(await put("/kv/once", "1", { session: "1" })).toMatchObject({ status: 400 });
  });
});

describe("a follower without room for changes", () => {
  it.each(["maxStoreBytes", "maxUnsavedBytes"])(
    "passes them on to the leader if it exceeds its own %s",
    async (limit) => {
      const { service } = follower;
      const { limits } = service;
      Object.assign(service, { limits: { ...limits, [limit]: -1 } });
      expect(
        (await request("/kv/room", { method: "PUT", body: "1" }, follower)).status,
      ).toBeLessThan(300);
      Object.assign(service, { limits });
    },
  );
});

describe("invalid requests", () => {
  it.each([
    ["/nothing", {}, 404, "the paths are / /status /health"],
    ["/kv/a", { method: "POST" }, 405, "/kv/ supports GET, PUT, DELETE, not POST"],
    ["/kv/%FF", {}, 400, "is not percent-encoded UTF-8"],
    [`/kv/${"k".repeat(2_000)}`, {}, 400, "the key of 2000 bytes exceeds the limit of 1024"],
    ["/watch?key=a&prefix=b", {}, 400, "not both"],
    ["/watch?key=a&after=never", {}, 400, "must be a non-negative integer"],
    ["/members/none", { method: "PUT", body: "{}" }, 400, '{"address": "host:port"'],
    ["/members/0", { method: "DELETE" }, 400, "must be at least 1"],
    ["/members/4", { method: "PUT", body: '{"address": "x"}' }, 400, "is not an address"],
    ["/leader", { method: "PUT", body: "[" }, 400, "not a JSON object"],
    ["/leader", { method: "PUT", body: '{"node": 77}' }, 400, "77"],
  ])("%s %o returns %i with the message %s", async (path, init, status, message) => {
    const answer = await request(path, init);
    expect(answer.status).toBe(status);
    expect(answer.json.message).toContain(message);
  });

  it("a body over the limit is rejected, even without a Content-Length", async () => {
    const large = "x".repeat(500_000);
    expect(await put("/kv/large", large)).toMatchObject({
      status: 413,
      json: { error: "tooLarge" },
    });
    // The body never ends, so the server has to answer as soon as it exceeds the limit.
    const chunked = askRaw(url("/kv/large"), { method: "PUT" });
    chunked.write(large);
    const [response] = await once(chunked, "response");
    chunked.destroy();
    expect(response.statusCode).toBe(413);
  });

  it("invalid data on the HTTP port does not affect other requests", async () => {
    const socket = connect(leader.httpAddress?.port ?? 0, "127.0.0.1");
    socket.end("\0\0rubbish\r\n\r\n");
    await new Promise((resolve) => socket.on("close", resolve).resume());
    expect((await request("/status")).status).toBe(200);
  });
});

describe("followers", () => {
  it("forward changes to the leader, with path, query, headers and body", async () => {
    const set = await request("/kv/a%20b", { method: "PUT", body: "1" }, follower);
    expect(set.status).toBe(201);
    expect(set.headers.get("etag")).toBe(`"${set.json.version}"`);
    const unmet = await request("/kv/a%20b?expected=2", { method: "PUT", body: "3" }, follower);
    expect(unmet.status).toBe(412);
    const headers = { "if-match": `"${set.json.version}"` };
    const swapped = await request("/kv/a%20b", { method: "PUT", body: "4", headers }, follower);
    expect(swapped.json.former).toBe(set.json.version);
    expect((await request("/kv/a%20b")).text).toBe("4");
  });

  it.each(["a/../b", "a/%2E%2E/b", "a/./b"])("and leaders set the key %s, not b", async (path) => {
    for (const server of [leader, follower]) {
      const { port } = server.httpAddress ?? {};
      const asked = askRaw({ port, path: `/kv/${path}`, method: "PUT" }).end("dots");
      const [response] = await once(asked, "response");
      response.resume();
      expect(response.statusCode).toBeLessThan(300);
      expect(leader.store.get(decodeURIComponent(path))?.version).toBeGreaterThan(0);
      expect(leader.store.get("b")).toBeNull();
    }
  });

  it("do not forward a request that was already forwarded", async () => {
    const headers = { "raft-passed-on": "1" };
    const refused = await request("/kv/a", { method: "PUT", body: "1", headers }, follower);
    expect(refused).toMatchObject({ status: 503, json: { error: "notLeader" } });
  });
});

describe("a watch", () => {
  /** Returns the first `count` events of a stream. */
  async function events(path: string, count: number, headers: Record<string, string> = {}) {
    const controller = new AbortController();
    const response = await fetch(url(path), { headers, signal: controller.signal });
    expect(response.headers.get("content-type")).toBe("text/event-stream");
    let text = "";
    const found = () => text.split("\n\n").filter((each) => each.startsWith("id: "));
    const decoder = new TextDecoder();
    for await (const part of response.body as unknown as AsyncIterable<Uint8Array>) {
      text += decoder.decode(part, { stream: true });
      if (found().length >= count) break;
    }
    controller.abort();
    return found().map((each) => {
      const [id = "", event = "", data = ""] = each
        .split("\n")
        .map((line) => line.replace(/^\w+: /, ""));
      return { id: Number(id), event, data: JSON.parse(data) };
    });
  }

  it("sends changes as events, after a given version or the last event that was received", async () => {
    const start = (await put("/kv/w/0", "0")).json.version;
    await put("/kv/w/1", "one");
    await request("/kv/w/1", { method: "DELETE" });
    await put("/kv/w/2", "two");
    const three = await events(`/watch?prefix=w/&after=${start}`, 3);
    expect(three.map(({ event, data }) => [event, data.key, data.value ?? data.deleted])).toEqual([
      ["set", "w/1", "one"],
      ["delete", "w/1", true],
      ["set", "w/2", "two"],
    ]);
    const headers = { "last-event-id": String(three[1]?.id) };
    expect(await events(`/watch?prefix=w/&after=${start}`, 1, headers)).toEqual(three.slice(2));
  });

  it("ends on the server when the client disconnects", async () => {
    const watchers = async () => (await request("/status")).json.watchers as number;
    while ((await watchers()) > 0) await new Promise(setImmediate);
    const controller = new AbortController();
    await fetch(url("/watch"), { signal: controller.signal });
    expect(await watchers()).toBe(1);
    controller.abort();
    while ((await watchers()) > 0) await new Promise(setImmediate);
    expect(leader.store.watchers).toBe(0);
  });

  it("is not begun by HEAD", async () => {
    const { watchers } = follower.store;
    const response = await fetch(url("/watch?after=0", follower), { method: "HEAD" });
    expect(response.headers.get("content-type")).toBe("text/event-stream");
    expect(follower.store.watchers).toBe(watchers);
  });

  it("ends if its client has left before it began", async () => {
    const { service, store } = follower;
    const before = store.watchers;
    const socket = connect(follower.httpAddress?.port ?? 0, "127.0.0.1");
    const begun = new Promise<void>((resolve) => {
      service.watch = async (keys, after) => {
        Reflect.deleteProperty(service, "watch");
        socket.destroy();
        await once(socket, "close");
        // Once this is answered, the server has noticed that the other connection has ended.
        await request("/status", {}, follower);
        return service.watch(keys, after).finally(resolve);
      };
    });
    socket.write("GET /watch?after=0 HTTP/1.1\r\nHost: localhost\r\n\r\n");
    await begun;
    await new Promise(setImmediate);
    expect(store.watchers).toBe(before);
  });

  it("is rejected if it needs changes that were discarded", async () => {
    await useOwnCluster();
    const [key, value] = ["large", new Uint8Array(480 * 1_024)];
    const operation = { kind: "set", key, value, condition: null } as const;
    const command = encodeCommand({ kind: "change", session: null, operation });
    const { version } = leader.store;
    for (let change = 1; change <= 40; change++) leader.store.apply(command, version + change);
    expect(await request("/watch?after=0")).toMatchObject({ status: 410, json: { error: "gone" } });
  });
});

describe("the cluster", () => {
  it("is healthy while there is a leader", async () => {
    const { id } = leader.node;
    for (const server of [leader, follower])
      expect(await request("/health", {}, server)).toMatchObject({
        status: 200,
        json: { healthy: true, leader: id },
      });
  });

  it("reports a node as unhealthy while it reads its log", async () => {
    const [port] = await freePorts(1);
    let health: Response | null = null;
    class AskedStorage extends MemoryStorage {
      override async load() {
        health = await fetch(`http://127.0.0.1:${port}/health`);
        return super.load();
      }
    }
    const alone = await ServerCluster.start(newNode, 1, {
      http: { host: "127.0.0.1", port: port as number },
      storage: new AskedStorage(new MemoryDisk()),
    });
    expect(health).toMatchObject({ status: 503 });
    await alone.stopAll();
  });

  it("has metrics in the format of Prometheus", async () => {
    await put("/kv/measured", "1");
    const { text, headers } = await request("/metrics");
    expect(headers.get("content-type")).toBe("text/plain; version=0.0.4; charset=utf-8");
    const lines = text.trimEnd().split("\n");
    for (const line of lines)
      expect(line).toMatch(/^(# (HELP|TYPE) \w+ .+|\w+({\w+="[^"]+"})? \S+)$/);
    expect(lines).toContain("raft_is_leader 1");
    expect(lines).toContain(`raft_peer_connected{peer="${follower.node.id}"} 1`);
    const count = lines.find((line) => line.startsWith("raft_kv_change_seconds_count"));
    expect(Number(count?.split(" ")[1])).toBeGreaterThan(0);
  });

  it("provides a backup that contains all acknowledged changes", async () => {
    await put("/kv/kept", "forever");
    const { unsavedBytes } = follower.store;
    const response = await fetch(url("/backup", follower));
    const store = new KvStore();
    const { version } = await decodeBackup(response.body as ReadableStream<Uint8Array>, (state) =>
      store.restoreFrom(state),
    );
    expect(store.version).toBe(version);
    expect(store.get("kept")?.value).toEqual(new TextEncoder().encode("forever"));
    // Unlike a snapshot, a backup does not shorten the log.
    expect(follower.store.unsavedBytes).toBeGreaterThanOrEqual(unsavedBytes);
  });

  it("reports its status", async () => {
    const { json } = await request("/status", {}, follower);
    expect(json).toMatchObject({
      id: follower.node.id,
      role: "follower",
      leader: leader.node.id,
      cluster: "goroutine-kit",
      configuration: { voters: [1, 2, 3], learners: [] },
      leaderService: describeAddress(leader.httpAddress ?? { host: "", port: 0 }),
    });
    const peers = json.peers as readonly { node: number; connected: boolean; sentBytes: number }[];
    expect(peers.map(({ node, connected }) => [node, connected])).toEqual(
      [1, 2, 3].filter((id) => id !== follower.node.id).map((id) => [id, true]),
    );
  });

  it("has a page without external resources that supports light and dark mode", async () => {
    const { text, headers } = await request("/");
    expect(headers.get("content-type")).toContain("text/html");
    expect(text).toContain("color-scheme: light dark");
    expect(text).not.toMatch(/(?:src|href)="?(?:https?:)?\/\//);
    expect(text).toContain('fetch("/status")');
  });

  it("adds nodes, transfers leadership and removes nodes", async () => {
    await useOwnCluster(STABLE_MS);
    const joiner = await cluster.start(4, { membership: "joiner", peers: new Map() });
    const address = describeAddress(joiner.transport.address);
    const learner = await put("/members/4", JSON.stringify({ address, role: "learner" }));
    expect(learner.json).toMatchObject({ voters: [1, 2, 3], learners: [4] });
    const voter = await put("/members/4", JSON.stringify({ address }));
    expect(voter.json).toMatchObject({ voters: [1, 2, 3, 4], learners: [] });
    const transferred = await put("/leader", JSON.stringify({ node: follower.node.id }));
    expect(transferred.json).toEqual({ leader: follower.node.id });
    await findLeader();
    const left = await request("/members/4", { method: "DELETE" });
    expect(left.json).toMatchObject({ voters: [1, 2, 3] });
  });

  it("answers with 503 or 504 if there is no leader", async () => {
    await useOwnCluster();
    const two = [...cluster.servers.values()].filter((server) => server !== leader);
    await Promise.all(two.map(({ node }) => cluster.stop(node.id)));
    const answer = await put("/kv/alone", "1");
    expect([503, 504]).toContain(answer.status);
    const later = await request("/kv/alone");
    expect(later.status).toBe(503);
    expect(later.headers.get("retry-after")).toBe("1");
  });
});
