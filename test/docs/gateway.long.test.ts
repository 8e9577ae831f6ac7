// The gateway of docs/services.md, run as it is printed there, with its clients and its upstream on loopback.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { readFile, rm } from "node:fs/promises";
import { createServer, get, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, expect, it, onTestFinished } from "vitest";
import { chan } from "../../src/index.ts";
import { programFolder, root, typeErrors } from "./programs.ts";

const page = await readFile(join(root, "docs/services.md"), "utf8");
const source = /^## A streaming gateway$.*?^```ts fragment\n(.*?)^```$/ms.exec(page)?.[1] ?? "";
const folder = programFolder();
writeFileSync(join(folder, "gateway.ts"), source);
afterAll(() => rm(folder, { recursive: true }));

async function start(env: Record<string, string> = {}) {
  const arrivals = chan<ServerResponse>(100);
  const upstream = createServer((_request, response) => void arrivals.trySend(response));
  await once(upstream.listen(0, "127.0.0.1"), "listening");
  const UPSTREAM = `http://127.0.0.1:${(upstream.address() as AddressInfo).port}`;
  const child = spawn(process.execPath, ["gateway.ts"], {
    cwd: folder,
    env: { ...process.env, PORT: "0", UPSTREAM, ...env },
  });
  onTestFinished(() => {
    child.kill("SIGKILL");
    upstream.close().closeAllConnections();
  });
  const ended = Promise.all([once(child, "exit"), text(child.stderr)]).then(
    ([[status], stderr]) => ({ status, stderr }),
  );
  const port = Number(/\d+/.exec(String(await once(child.stdout, "data")))?.[0]);
  const ask = (question: string, tenant = "acme") =>
    new Promise<IncomingMessage>((resolve, reject) => {
      const headers = { "x-tenant": tenant };
      get({ host: "127.0.0.1", port, path: `/${question}`, headers, agent: false }, resolve).on(
        "error",
        reject,
      );
    });
  /** Waits for the next upstream request, and sends its first chunk. */
  async function begin(): Promise<ServerResponse> {
    const response = (await arrivals.recv()) as ServerResponse;
    response.write("one ");
    return response;
  }
  const stop = () => (child.kill("SIGTERM"), ended);
  return { ask, begin, arrivals, stop };
}

const CLEAN = { status: 0, stderr: "" };

it("compiles, in at most 60 lines", async () => {
  expect(await typeErrors(folder)).toBe("");
  expect(source.trimEnd().split("\n").length).toBeLessThanOrEqual(60);
});

it("shares a request until it ends, although its first client leaves", async () => {
  const { ask, begin, arrivals, stop } = await start();
  const [first, upstream] = await Promise.all([ask("why"), begin()]);
  const late = await ask("why", "other");
  first.destroy();
  upstream.end("two");
  expect([await text(late), arrivals.len]).toEqual(["one two", 0]);
  const [again, next] = await Promise.all([ask("why"), begin()]);
  next.end("more");
  expect(await text(again)).toBe("one more");
  expect(await stop()).toEqual(CLEAN);
});

it("stops a silent request with its last client, and makes a new one for the next", async () => {
  const { ask, begin, stop } = await start();
  const [client, upstream] = await Promise.all([ask("why"), begin()]);
  client.destroy();
  await once(upstream, "close");
  const [again, next] = await Promise.all([ask("why"), begin()]);
  next.end("two");
  expect(await text(again)).toBe("one two");
  expect(await stop()).toEqual(CLEAN);
});

it("lets a tenant's third request wait, but not another tenant's", async () => {
  const { ask, begin, stop } = await start({ GRACE_MS: "0" });
  const [, first] = await Promise.all([ask("a"), begin()]);
  await Promise.all([ask("b"), begin()]);
  const third = ask("c");
  const [, other] = await Promise.all([ask("d", "other"), begin()]);
  first.end();
  const [, last] = await Promise.all([third, begin()]);
  expect([other.req.url, last.req.url]).toEqual(["/?q=d", "/?q=c"]);
  expect(await stop()).toEqual(CLEAN);
});

/** Lets one client fall too far behind, while another reads the whole answer. */
async function stallClient({ ask, begin }: Awaited<ReturnType<typeof start>>) {
  const [slow, upstream] = await Promise.all([ask("why"), begin()]);
  const fast = (await ask("why", "other"))[Symbol.asyncIterator]();
  let [sent, received] = [4, 0];
  // In step with the fast client, so that each write is a chunk of its own.
  for (let n = 0; n < 3000; n++) {
    upstream.write("x".repeat(10_000));
    for (sent += 10_000; received < sent;) received += (await fast.next()).value.length;
  }
  upstream.end();
  expect((await fast.next()).done).toBe(true);
  return slow;
}

it("serves others while a client does not read, and cuts that one off", async () => {
  const gateway = await start();
  await expect(text(await stallClient(gateway))).rejects.toThrow("aborted");
  expect(await gateway.stop()).toEqual(CLEAN);
});

it.each(["destroy", "resetAndDestroy"] as const)(
  "stays silent and exits with 0 if a stalled client leaves by %s",
  async (leave) => {
    const gateway = await start();
    const slow = await stallClient(gateway);
    slow.on("error", () => {}).socket[leave]();
    expect(await gateway.stop()).toEqual(CLEAN);
  },
);

it("does not pass off a failed answer as complete", async () => {
  const { ask, begin, arrivals, stop } = await start();
  const [client, upstream] = await Promise.all([ask("why"), begin()]);
  upstream.destroy();
  await expect(text(client)).rejects.toThrow("aborted");
  const refused = ask("why");
  (await arrivals.recv())?.writeHead(500).end();
  expect((await refused).statusCode).toBe(502);
  expect((await stop()).stderr).toMatch(/terminated.*the upstream answers 500/s);
});

it.each([
  ["60000", "one two"],
  ["0", "aborted"],
])("with a grace of %s ms, a running answer ends as: %s", async (GRACE_MS, expected) => {
  const { ask, begin, stop } = await start({ GRACE_MS });
  const [client, upstream] = await Promise.all([ask("why"), begin()]);
  const answer = text(client).catch((error: Error) => error.message);
  const ended = stop();
  // A second client shares the answer for as long as the gateway still accepts connections.
  await expect
    .poll(() =>
      ask("why", "other").then(
        (each) => void each.destroy(),
        () => "closed",
      ),
    )
    .toBe("closed");
  if (GRACE_MS !== "0") upstream.end("two");
  expect([await answer, await ended]).toEqual([expected, CLEAN]);
});
