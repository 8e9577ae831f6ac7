// The hub of docs/services.md, run as it is printed there but on a free port, with real clients.

import { on, once } from "node:events";
import { writeFileSync } from "node:fs";
import { readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, expect, it } from "vitest";
import { WebSocket } from "ws";
import { NumGoroutine } from "../../src/index.ts";
import { programFolder, root, typeErrors } from "./programs.ts";

const page = await readFile(join(root, "docs/services.md"), "utf8");
const source = /^## A WebSocket hub$.*?^```ts fragment\n(.*?)^```$/ms.exec(page)?.[1] ?? "";
const folder = programFolder();
writeFileSync(join(folder, "hub.ts"), source.replace("port: 8080", 'host: "127.0.0.1", port: 0'));
afterAll(() => rm(folder, { recursive: true }));

it("compiles", async () => {
  expect(await typeErrors(folder)).toBe("");
});

it("drops a client that does not read, and serves the other in order", async () => {
  const { server } = await import(pathToFileURL(join(folder, "hub.ts")).href);
  if (server.address() === null) await once(server, "listening");
  const before = NumGoroutine();
  const fast = new WebSocket(`ws://127.0.0.1:${server.address().port}`);
  const slow = new WebSocket(fast.url);
  await Promise.all([once(fast, "open"), once(slow, "open")]);
  expect(NumGoroutine()).toBe(before + 2);
  slow.pause();
  const messages = on(fast, "message", { close: ["close"] });
  const next = async () => Number.parseInt(String((await messages.next()).value), 10);
  // 5,000 of these are far more than the system's buffers hold.
  for (let n = 0; n < 5000 && server.clients.size === 2; n++) {
    fast.send(`${n} `.padEnd(65_536));
    expect(await next()).toBe(n);
  }
  expect(server.clients.size).toBe(1);
  for (let n = 0; n < 500; n++) fast.send(`${n}`);
  for (let n = 0; n < 500; n++) expect(await next()).toBe(n);
  fast.close();
  slow.terminate();
  await new Promise((closed) => server.close(closed));
  await expect.poll(NumGoroutine).toBe(before);
});
