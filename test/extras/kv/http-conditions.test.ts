// Preconditions and statuses as in RFC 9110, and parameters that are not understood.

import { afterAll, beforeAll, expect, it, vi } from "vitest";
import type { KvServer } from "../../../src/extras/kv/index.ts";
import { newNode } from "../../../src/raft/csp/index.ts";
import { ServerCluster } from "./servers.ts";

let cluster: ServerCluster;
let server: KvServer;
beforeAll(async () => {
  cluster = await ServerCluster.start(newNode, 1);
  server = await cluster.leader();
});
afterAll(() => cluster.stopAll());

async function ask(
  method: string,
  path: string,
  headers: Record<string, string> = {},
  body: string | Uint8Array = "new",
) {
  const url = `http://127.0.0.1:${server.httpAddress?.port}${path}`;
  const response = await fetch(url, {
    method,
    headers,
    body: method === "PUT" ? Buffer.from(body) : null,
  });
  return {
    status: response.status,
    etag: response.headers.get("etag") ?? "",
    text: await response.text(),
  };
}

it.each([
  ["PUT", "if-match", "*", 200, 412],
  ["PUT", "if-match", '"a,b", TAG', 200, 412],
  ["PUT", "if-match", '"1", TAG', 200, 412],
  ["PUT", "if-match", "W/TAG", 412, 412],
  ["PUT", "if-match", '"0"', 412, 201],
  ["PUT", "if-match", "", 400, 400],
  ["PUT", "if-none-match", "W/TAG", 412, 201],
  ["PUT", "if-none-match", '"1"', 200, 201],
  ["PUT", "content-range", "bytes 0-2/9", 400, 400],
  ["DELETE", "if-match", "*", 200, 412],
  ["DELETE", "accept", "*/*", 200, 200],
  ["GET", "if-none-match", "TAG", 304, 404],
  ["GET", "if-none-match", '"1"', 200, 404],
  ["GET", "if-match", '"1"', 412, 404],
])(
  "%s with %s: %s is %i if the key exists, otherwise %i",
  async (method, name, text, ...statuses) => {
    const headers = { [name]: text.replace("TAG", (await ask("PUT", "/kv/a")).etag) };
    for (const status of statuses) {
      const before = server.store.get("a");
      expect((await ask(method, "/kv/a", headers)).status).toBe(status);
      if (status >= 300) expect(server.store.get("a")).toEqual(before);
      await ask("DELETE", "/kv/a");
    }
  },
);

const exists = { "if-match": "*" };

it("concurrent changes with If-Match: * all succeed", async () => {
  await ask("PUT", "/kv/a");
  const answers = await Promise.all(Array.from({ length: 50 }, () => ask("PUT", "/kv/a", exists)));
  expect(new Set(answers.map(({ status }) => status))).toEqual(new Set([200]));
});

const newSession = async () => ({
  session: `${JSON.parse((await ask("POST", "/sessions")).text).session}`,
  serial: "1",
});

it.each([
  ["DELETE", false, 412],
  ["PUT", false, 200],
  ["PUT", true, 409],
])(
  "If-Match: * that is overtaken by a %s (in a session: %s) is %i",
  async (method, inSession, status) => {
    await ask("PUT", "/kv/a");
    using _ = vi.spyOn(server.service, "get").mockImplementationOnce(async () => {
      const entry = server.store.get("a");
      await ask(method, "/kv/a");
      return entry;
    });
    expect(
      (await ask("PUT", "/kv/a", { ...exists, ...(inSession && (await newSession())) })).status,
    ).toBe(status);
  },
);

it("a repeated DELETE with If-Match: * gets its first answer within a session", async () => {
  await ask("PUT", "/kv/a");
  const headers = { ...exists, ...(await newSession()) };
  const first = await ask("DELETE", "/kv/a", headers);
  expect(await ask("DELETE", "/kv/a", headers)).toEqual({ ...first, status: 200 });
});

it("?expected= compares bytes", async () => {
  await ask("PUT", "/kv/a", {}, "\uFFFD");
  expect((await ask("PUT", "/kv/a?expected=%FF")).status).toBe(412);
  await ask("PUT", "/kv/a", {}, Uint8Array.of(255, 32, 61));
  expect((await ask("PUT", "/kv/a?expected=%FF+=&_=1")).status).toBe(200);
});

it.each([
  ["PUT", "/kv/a?expect=1", "expect"],
  ["DELETE", "/kv/a?Expected=1", "Expected"],
  ["PUT", "/kv/a?expected=1&expected=2", "twice"],
  ["GET", "/kv/a?version=1", "version"],
  ["GET", "/kv?prefx=a", "prefx"],
  ["GET", "/kv?prefix=%FF", "UTF-8"],
  ["GET", "/watch?since=1", "since"],
  ["PUT", "/members/2?role=learner", "role"],
  ["PUT", "/members/2", "rol"],
])("%s %s is refused, names %s and changes nothing", async (method, path, word) => {
  const { version } = server.store;
  const answer = await ask(method, path, {}, '{"address": ":1", "rol": "learner"}');
  expect(answer).toMatchObject({ status: 400, text: expect.stringContaining(word) });
  expect(server.store.version).toBe(version);
});
