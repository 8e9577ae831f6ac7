// A cluster that requires TLS and a token, between its nodes and from clients over TCP and HTTPS.

import { readFileSync } from "node:fs";
import { request } from "node:https";
import { afterAll, beforeAll, expect, it } from "vitest";
import type { KvServer } from "../../../src/extras/kv/server/server.ts";
import { newNode } from "../../../src/raft/csp/index.ts";
import { OptionError } from "../../../src/raft/rules/index.ts";
import { ServerCluster } from "./servers.ts";

const pem = (name: string) =>
  readFileSync(new URL(`../../raft/transport/certificates/${name}`, import.meta.url), "utf8");
const tls = { cert: pem("node.pem"), key: pem("node.key"), ca: pem("ca.pem") };
const token = "secret";

let cluster: ServerCluster;
beforeAll(async () => {
  cluster = await ServerCluster.start(newNode, 3, { tls, token, electionTimeoutMs: 1_500 });
});
afterAll(() => cluster.stopAll());

/** Sends a request over HTTPS. Returns the status and the body of the response. */
function send(server: KvServer, method: string, path: string, headers: Record<string, string>) {
  const { host, port } = server.httpAddress ?? { host: "", port: 0 };
  return new Promise<readonly [number | undefined, string]>((resolve, reject) => {
    const options = { host, port, path, method, headers, ca: tls.ca };
    const outgoing = request(options, (response) => {
      let text = "";
      response.setEncoding("utf8");
      response.on("data", (part: string) => {
        text += part;
      });
      response.on("end", () => resolve([response.statusCode, text]));
    });
    outgoing.on("error", reject);
    outgoing.end(method === "PUT" ? "hello" : undefined);
  });
}

it("a cluster with TLS and a token serves authorized clients over TCP and HTTPS at every node", async () => {
  const client = cluster.client({ token, tls: { ca: tls.ca } });
  await client.set("a", "1");
  const authorization = `Bearer ${token}`;
  for (const server of cluster.servers.values()) {
    expect((await send(server, "PUT", "/kv/greeting", { authorization }))[0]).toBeLessThan(300);
    expect(await send(server, "GET", "/kv/greeting", { authorization })).toEqual([200, "hello"]);
  }
});

it("a cluster with TLS and a token rejects clients without the token or with another authority", async () => {
  const [server] = cluster.servers.values();
  expect((await send(server as KvServer, "GET", "/kv/a", {}))[0]).toBe(401);
  const ca = tls.ca;
  const withoutToken = cluster.client({ tls: { ca }, timeoutMs: 2_000 });
  await expect(withoutToken.get("a")).rejects.toThrow(
    "the client did not send the cluster's token",
  );
  const withOtherCa = cluster.client({ token, tls: { ca: pem("other-ca.pem") }, timeoutMs: 2_000 });
  await expect(withOtherCa.get("a")).rejects.toThrow("last error: 127.0.0.1");
});

it("a server without TLS or a token refuses to listen where other machines can reach it", async () => {
  const open = { host: "0.0.0.0", port: 0 };
  await expect(cluster.start(4, { http: open })).rejects.toBeInstanceOf(OptionError);
  await expect(cluster.start(4, { http: open, tls })).rejects.toThrow(
    "certificates (tls) and a token",
  );
});
