// The service of docs/services.md that drains a queue, run as it is printed there, with its clients and its store on loopback.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { readFile, rm } from "node:fs/promises";
import { createServer, type ServerResponse } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { json, text } from "node:stream/consumers";
import { afterAll, describe, expect, it, onTestFinished } from "vitest";
import { hasSignals } from "../conformance/process.ts";
import { programFolder, root, typeErrors } from "./programs.ts";

const page = await readFile(join(root, "docs/services.md"), "utf8");
const source = /^## A service that drains a queue$.*?^```ts fragment\n(.*?)^```$/ms.exec(page)?.[1];
const folder = programFolder();
writeFileSync(join(folder, "ingest.ts"), source ?? "");
afterAll(() => rm(folder, { recursive: true }));

type Store = (events: string[], response: ServerResponse) => unknown;

/** Starts the service. Its store answers only once the shutdown has begun if `isHeld`, so that the queue is not empty then. */
async function start(store: Store, { isHeld = true, graceMs = 60_000 } = {}) {
  const server = createServer((request, response) => {
    Promise.all([json(request), isHeld && shuttingDown]).then(
      ([events]) => store(events as string[], response),
      () => {}, // the service has given up
    );
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  const STORE_URL = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const env = { ...process.env, PORT: "0", STORE_URL, GRACE_MS: String(graceMs) };
  const child = spawn(process.execPath, ["ingest.ts"], { cwd: folder, env });
  onTestFinished(() => void child.kill("SIGKILL"));
  const [closed, stderr] = [once(child, "close"), text(child.stderr)];
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  const port = Number(/\d+/.exec((await lines.next()).value ?? "")?.[0]);
  const shuttingDown = lines.next();
  const ended = async () => ({
    summary: await shuttingDown.then(() => lines.next()).then(({ value }) => value as string),
    status: (await closed)[0] as number,
    stderr: await stderr,
  });
  const post = async (body: string) =>
    (await fetch(`http://127.0.0.1:${port}`, { method: "POST", body })).status;
  const postMany = async (count: number) => {
    for (let n = 0; n < count; n++) expect(await post(`event ${n}`)).toBe(202);
  };
  return { port, post, postMany, ended, shuttingDown, shutDown: () => child.kill("SIGTERM") };
}

it("compiles", async () => {
  expect([source?.includes("main("), await typeErrors(folder)]).toEqual([true, ""]);
});

describe.runIf(hasSignals)("at a shutdown", () => {
  it("exits with 1, and names the error, if the store resets during the flush", async () => {
    let batches = 0;
    const service = await start((_, response) =>
      ++batches === 1 ? response.end() : response.socket?.resetAndDestroy(),
    );
    await service.postMany(150);
    service.shutDown();
    const { summary, ...rest } = await service.ended();
    expect(rest).toEqual({ status: 1, stderr: expect.stringContaining("ECONNRESET") });
    expect(Number(/^saved (\d+) of 150 events$/.exec(summary)?.[1])).toBeLessThan(150);
  });

  it("refuses an event whose request has begun before it, and ends after it", async () => {
    // The store holds an earlier event until the refusal, so that the service is still there.
    const refused = new EventTarget();
    const mayAnswer = once(refused, "refusal");
    const service = await start((_, response) => mayAnswer.then(() => response.end()));
    await service.postMany(1);
    const socket = connect(service.port, "127.0.0.1");
    socket.write("POST / HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\nContent-Length: 1\r\n\r\n");
    await once(socket, "data");
    service.shutDown();
    await service.shuttingDown;
    socket.write("x");
    expect(String(await once(socket, "data"))).toMatch(/^HTTP\/1.1 503/);
    socket.destroy();
    refused.dispatchEvent(new Event("refusal"));
    expect(await service.ended()).toEqual({
      summary: "saved 1 of 1 events",
      status: 0,
      stderr: "",
    });
  });

  it("exits with 1 if the grace period cuts the flush off", async () => {
    const service = await start(() => {}, { graceMs: 10 });
    await service.postMany(3);
    service.shutDown();
    expect(await service.ended()).toEqual({
      summary: "saved 0 of 3 events",
      status: 1,
      stderr: "the grace period has run out\n",
    });
  });

  it("saves every acknowledged event, and stays quiet, while clients leave all the time", async () => {
    const [stored, acknowledged] = [[] as string[], [] as string[]];
    const service = await start((events, response) => {
      stored.push(...events);
      response.end();
    });
    let isOver = false;
    onTestFinished(() => {
      isOver = true;
    });
    const leave = async (sent: string) => {
      while (!isOver) {
        const socket = connect(service.port, "127.0.0.1").on("error", () => {});
        socket.write(`POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 5\r\n\r\n${sent}`, () =>
          sent === "" ? socket.destroy() : socket.resetAndDestroy(),
        );
        await new Promise((resolve) => socket.once("close", resolve));
      }
    };
    const stay = async (client: number) => {
      for (let n = 0; !isOver; n++) {
        const event = `${client}/${n}`;
        if ((await service.post(event).catch(() => 0)) !== 202) return;
        if (acknowledged.push(event) === 250) service.shutDown();
      }
    };
    const clients = [...["", "wh", "whole"].map(leave), ...[1, 2, 3].map(stay)];
    const ended = await service.ended();
    isOver = true;
    await Promise.all(clients);
    const summary = `saved ${stored.length} of ${stored.length} events`;
    expect(ended).toEqual({ summary, status: 0, stderr: "" });
    expect(stored).toEqual(expect.arrayContaining(acknowledged));
    expect(stored.filter((event) => "wh".startsWith(event))).toEqual([]);
  });
});

it("stops by itself, with 1, if the store fails while it runs", async () => {
  const service = await start((_, response) => response.writeHead(500).end(), { isHeld: false });
  await service.postMany(1);
  expect(await service.ended()).toEqual({
    summary: "saved 0 of 1 events",
    status: 1,
    stderr: expect.stringContaining("the store answers 500"),
  });
});
