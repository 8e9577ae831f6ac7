// The client of docs/services.md, run as it is printed there, against a server on loopback.

import { execFile } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { mkdtemp, readdir, readFile, rm } from "node:fs/promises";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, expect, it, onTestFinished } from "vitest";
import { exitStatusOf } from "../run-program.ts";
import { programFolder, root, typeErrors } from "./programs.ts";

const page = await readFile(join(root, "docs/services.md"), "utf8");
const source = /^## A streaming client$.*?^```ts fragment\n(.*?)^```$/ms.exec(page)?.[1] ?? "";
const folder = programFolder();
writeFileSync(join(folder, "client.ts"), source);
afterAll(() => rm(folder, { recursive: true }));

type Answer = (prompt: string, attempt: number, response: ServerResponse) => unknown;

/** Runs the client with `prompts`. Returns the requests in their order, its output, and the files that it has saved. */
async function run(prompts: string[], answer: Answer, silenceMs = 60_000) {
  const requests: { prompt: string; atMs: number }[] = [];
  // oxlint-disable-next-line typescript/no-floating-promises -- a failure must fail the run.
  const server = createServer((request, response) => void serve(request, response));
  async function serve(request: IncomingMessage, response: ServerResponse) {
    const prompt = await text(request);
    requests.push({ prompt, atMs: performance.now() });
    answer(prompt, requests.filter((each) => each.prompt === prompt).length, response);
  }
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  const API_URL = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const cwd = await mkdtemp(join(folder, "run-"));
  const env = { ...process.env, API_URL, SILENCE_MS: String(silenceMs) };
  const ended = await new Promise<{ status: unknown; stdout: string; stderr: string }>(
    (resolve) => {
      execFile(
        process.execPath,
        ["../client.ts", ...prompts],
        { cwd, env },
        (error, stdout, stderr) => resolve({ status: exitStatusOf(error), stdout, stderr }),
      );
    },
  );
  const files = (await readdir(cwd)).sort();
  const saved = await Promise.all(files.map((file) => readFile(join(cwd, file), "utf8")));
  return { ...ended, requests, saved };
}

it("compiles", async () => {
  expect(await typeErrors(folder)).toBe("");
});

it("reads two answers at a time, urgent ones first, and shows and saves each", async () => {
  const prompts = ["a", "b", "c", "d", "e!"];
  const open: (() => void)[] = [];
  let [arrived, most] = [0, 0];
  const { requests, ...result } = await run(prompts, (prompt, _attempt, response) => {
    response.write(prompt);
    most = Math.max(
      most,
      open.push(() => response.end(".")),
    );
    // Ends an answer only when both slots are in use, and late enough for a third request to show.
    if (++arrived === prompts.length) for (const end of open.splice(0)) end();
    else if (open.length === 2) setTimeout(() => open.shift()?.(), 100);
  });
  expect([most, requests.slice(2).map(({ prompt }) => prompt)]).toEqual([2, ["e!", "c", "d"]]);
  expect(result).toMatchObject({ status: 0, stderr: "", saved: ["a.", "b.", "c.", "d.", "e!."] });
  for (const prompt of prompts) expect(result.stdout).toContain(`${prompt}: ${prompt}`);
});

it("keeps to its rate", async () => {
  const prompts = Array.from({ length: 12 }, (_, n) => `p${n}`);
  const { requests } = await run(prompts, (_prompt, _attempt, response) => response.end("ok"));
  // Load can only delay a request. The third is sent after an answer, so the ten from it on take nine intervals.
  const spanMs = (requests.at(-1)?.atMs ?? 0) - (requests[0]?.atMs ?? 0);
  expect(spanMs).toBeGreaterThanOrEqual(9 * 50);
});

it("waits as Retry-After says, and repeats only what may succeed", async () => {
  const { requests, ...result } = await run(
    ["later", "bad", "down"],
    (prompt, attempt, response) => {
      if (prompt === "later" && attempt === 1) response.writeHead(429, { "retry-after": "1" });
      else if (prompt !== "later") response.writeHead(prompt === "bad" ? 400 : 503);
      response.end("text");
    },
  );
  const timesOf = (prompt: string) =>
    requests.filter((r) => r.prompt === prompt).map((r) => r.atMs);
  const [firstMs = 0, secondMs = 0] = timesOf("later");
  expect(secondMs - firstMs).toBeGreaterThanOrEqual(1000);
  expect([timesOf("bad").length, timesOf("down").length]).toEqual([1, 3]);
  expect(result).toMatchObject({ status: 1, saved: ["text"] });
  expect(result.stderr).toBe("bad: status 400\ndown: status 503\n");
});

it("repeats a silent request, and saves no answer that stalls or breaks off", async () => {
  const answer: Answer = (prompt, attempt, response) => {
    if (prompt === "stalls") response.write("half");
    else if (prompt === "breaks") response.write("half", () => response.socket?.end());
    else if (attempt > 1) response.end("whole");
  };
  const result = await run(["silent", "stalls", "breaks"], answer, 1500);
  expect(result).toMatchObject({ status: 1, saved: ["whole"] });
  expect(result.stdout).toContain("stalls: half");
  expect(result.stderr).toContain("stalls: idleTimeout: the source was silent for 1500 ms\n");
  expect(result.stderr).toContain("breaks: ");
});
