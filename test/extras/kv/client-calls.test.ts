// Requests that a node refuses for the moment, and that the client repeats.

import { once } from "node:events";
import { createServer, type Socket } from "node:net";
import { afterEach, expect, it } from "vitest";
import { KvClient } from "../../../src/extras/kv/client/client.ts";
import { QuotaError } from "../../../src/extras/kv/errors.ts";
import { refusalReasons } from "../../../src/extras/kv/protocol.ts";
import { FrameReader, frameOf } from "../../../src/raft/transport/frames.ts";

let server = createServer();
let client: KvClient | null = null;
const sockets: Socket[] = [];
afterEach(() => {
  client?.close();
  for (const socket of sockets) socket.destroy();
  server.close();
  server = createServer();
});

/** Accepts the next connection of the client, and calls `heard` with each value after the hello. */
async function accept(heard: (value: unknown, socket: Socket) => void): Promise<void> {
  const [socket] = (await once(server, "connection")) as [Socket];
  sockets.push(socket);
  socket.on("error", () => {});
  const reader = new FrameReader(1_000_000);
  let isWelcome = false;
  socket.on("data", (bytes: Buffer) => {
    for (const value of reader.read(new Uint8Array(bytes)))
      if (isWelcome) heard(value, socket);
      else {
        isWelcome = true;
        socket.write(frameOf(["goroutine-kit raft", "welcome"]));
      }
  });
}

it("a request that was refused on one connection is sent only once on the next", async () => {
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as { port: number };
  client = new KvClient({ nodes: [`127.0.0.1:${port}`], timeoutMs: 30_000 });
  client.get("a").catch(() => {});
  let refusals = 0;
  await accept((value, socket) => {
    const [id] = value as [number];
    socket.write(frameOf([id, 4, refusalReasons.indexOf("busy"), "try again", null]));
    // The pause before the next attempt is longer now than it takes to connect again.
    if (++refusals === 6) socket.end();
  });
  const received: unknown[] = [];
  await new Promise<void>((resolve, reject) => {
    accept((value) => {
      received.push(value);
      // By the time of the first ping, the pause is over.
      if (value === null) resolve();
    }).catch(reject);
  });
  expect(received).toEqual([[expect.any(Number), 1, "a", 0], null]);
});

it("a change whose first attempt may have succeeded does not fail because the store is full", async () => {
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as { port: number };
  client = new KvClient({ nodes: [`127.0.0.1:${port}`], timeoutMs: 30_000 });
  const version = client.set("a", "1");
  const refused = (reason: (typeof refusalReasons)[number]) => [
    4,
    refusalReasons.indexOf(reason),
    "",
    null,
  ];
  const opened = [0, 2, 9];
  const done = [0, 0, 12, 0];
  const responses = [opened, refused("unknown"), refused("quota"), done];
  await accept((value, socket) => {
    const [id] = value as [number];
    socket.write(frameOf([id, ...(responses.shift() ?? [])]));
  });
  expect(await version).toBe(12);
  responses.push(refused("busy"), refused("quota"));
  await expect(client.set("a", "1")).rejects.toBeInstanceOf(QuotaError);
});
