// An empty project with the packed package, which the commands of docs/tutorial.md set up, and in it the service of
// docs/services.md. Importing this module adds the hooks that create and remove the project.

import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { Agent, createServer, get } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, onTestFinished } from "vitest";
import { copyWithBuild } from "../../scripts/build/stamp.ts";
import { runCommand } from "../../scripts/command.ts";
import { type Ended, root } from "./programs.ts";
import { runAsReader } from "./reader.ts";
import { commandBlocksOf } from "./snippets.ts";

export const tutorial = await readFile(join(root, "docs/tutorial.md"), "utf8");
const [setUp = []] = commandBlocksOf(tutorial);

const page = await readFile(join(root, "docs/services.md"), "utf8");
export const source = /^```ts.*\n([\s\S]*?)^```$/m.exec(page)?.[1] ?? "";

/** Loaded before the service. Answers each message with the state of the process once its work has ended. */
const PROBE = `
  import { setTimeout as delay } from "node:timers/promises";
  import { NumGoroutine } from "goroutine-kit";
  process.on("message", async () => {
    for (let n = 0; n < 500 && NumGoroutine() > 1; n++) await delay(10);
    for (let n = 0; n < 3; n++) await delay(10).then(() => gc());
    process.send({ goroutines: NumGoroutine(), heapBytes: process.memoryUsage().heapUsed });
  });`;

const scratch = await mkdtemp(join(tmpdir(), "goroutine-kit-packed-"));
export const project = join(scratch, "project");
/** A folder of ES modules, which leaves the project's own package.json as the tutorial has made it. */
export const modules = join(project, "modules");

export function runInProject(command: readonly string[]): Ended {
  return runAsReader(command, project);
}

/** Answers 2 for "EUR", an error for "XXX", and never for anything else. */
export const rates = createServer(({ url }, response) => {
  if (url?.endsWith("EUR")) response.end("2");
  else if (url?.endsWith("XXX")) response.writeHead(500).end();
});

// Packs a copy, since packing may rebuild the folder dist, which other tests may be using.
beforeAll(async () => {
  const copy = join(scratch, "copy");
  copyWithBuild(root, copy);
  const packed = await runCommand(["npm", "pack"], copy);
  if (!packed.passed) throw new Error(packed.output);
  await mkdir(project);
  for (const command of setUp) {
    const words = command.map((word) => word.replace("/path/to/goroutine-kit", copy));
    const { status, stderr } = runInProject(words);
    if (status !== 0) throw new Error(`${words.join(" ")}: ${stderr}`);
  }
  await mkdir(modules);
  await writeFile(join(modules, "package.json"), '{ "type": "module" }');
  await writeFile(join(modules, "probe.js"), PROBE);
  await writeFile(join(modules, "service.ts"), source);
  await once(rates.listen(0, "127.0.0.1"), "listening");
}, 300_000);

afterAll(async () => {
  rates.close();
  rates.closeAllConnections();
  await rm(scratch, { recursive: true });
});

export interface Ask {
  readonly path: string;
  readonly timeoutMs?: number;
  /** Resets the connection once the request is sent, or once the answer has begun. */
  readonly reset?: "sent" | "answering";
  readonly onAnswer?: () => void;
}

export async function startService(env: Record<string, string> = {}) {
  const RATES_URL = `http://127.0.0.1:${(rates.address() as AddressInfo).port}`;
  const child = spawn(process.execPath, ["--expose-gc", "--import", "./probe.js", "service.ts"], {
    cwd: modules,
    env: { ...process.env, PORT: "0", RATES_URL, ...env },
    stdio: ["pipe", "pipe", "pipe", "ipc"],
  }) as ChildProcessWithoutNullStreams;
  const agent = new Agent({ keepAlive: true });
  onTestFinished(() => {
    agent.destroy();
    child.kill("SIGKILL");
  });
  let stderr = "";
  child.stderr.on("data", (text) => (stderr += text));
  const ended = once(child, "close").then(([status]) => ({ status, stderr }));
  const port = Number(/\d+/.exec(String(await once(child.stdout, "data"))));

  /** Returns the status and the body, or "broken" if the connection ends before the answer does. */
  const ask = ({ path, timeoutMs, reset, onAnswer }: Ask) =>
    new Promise<string>((resolve) => {
      const headers = timeoutMs === undefined ? {} : { "x-timeout-ms": timeoutMs };
      const request = get({ host: "127.0.0.1", port, path, headers, agent }, (response) => {
        let body = "";
        response.on("data", (text) => (body += text));
        response.on("end", () => resolve(`${response.statusCode} ${body}`.trim()));
        response.on("error", () => resolve("broken"));
        if (reset === "answering") request.socket?.resetAndDestroy();
        onAnswer?.();
      });
      request.on("error", () => resolve("broken"));
      if (reset === "sent")
        request.on("finish", () => setImmediate(() => request.socket?.resetAndDestroy()));
    });

  const inspect = async () => {
    child.send("inspect");
    return (await once(child, "message"))[0] as { goroutines: number; heapBytes: number };
  };
  return { child, ended, ask, inspect };
}

export const TEA = '{"item":"tea","cents":300}';
