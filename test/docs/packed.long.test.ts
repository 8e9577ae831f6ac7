// The packed package in an empty project, which the commands of docs/tutorial.md set up. The tutorial's steps run there as
// it tells its readers to run them, and the service of docs/services.md as it is printed, with real clients on loopback.
// The project also serves to check the package's types and `using` for a web page.

import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { Agent, createServer, get } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { basename, delimiter, join } from "node:path";
import { runInNewContext } from "node:vm";
import crossSpawn from "cross-spawn";
import { buildSync } from "esbuild";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import manifest from "../../package.json" with { type: "json" };
import { copyWithBuild } from "../../scripts/build/stamp.ts";
import { runCommand } from "../../scripts/command.ts";
import { type Ended, programFolder, root, typeErrors, writeProgram } from "./programs.ts";
import { commandBlocksOf, portable, snippetsOf } from "./snippets.ts";

const REQUESTS = 100_000;
const ROUNDS = 10;
const CLIENTS = 200;

const tutorial = await readFile(join(root, "docs/tutorial.md"), "utf8");
const [setUp = [], [runStep = []] = []] = commandBlocksOf(tutorial);

const page = await readFile(join(root, "docs/services.md"), "utf8");
const source = /^```ts.*\n([\s\S]*?)^```$/m.exec(page)?.[1] ?? "";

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
const project = join(scratch, "project");
/** A folder of ES modules, which leaves the project's own package.json as the tutorial has made it. */
const modules = join(project, "modules");

/** Runs a command as a reader would: without the tools and the settings that npm gives to this repository's scripts. */
function runInProject([program = "", ...args]: readonly string[]): Ended {
  const own = Object.entries(process.env).filter(
    ([name]) => !/^(path|node_path|npm_config_local_prefix)$/i.test(name),
  );
  const folders = (process.env["PATH"] ?? "").split(delimiter);
  const env = {
    ...Object.fromEntries(own),
    PATH: folders.filter((folder) => basename(folder) !== ".bin").join(delimiter),
    npm_config_prefer_offline: "true",
    npm_config_audit: "false",
    npm_config_update_notifier: "false",
    // Warnings about the settings of npm would mix with the output of a step.
    npm_config_loglevel: "error",
  };
  const options = { cwd: project, env, encoding: "utf8", timeout: 120_000 } as const;
  const { status, stdout, stderr } = crossSpawn.sync(program, args, options);
  return { status: status ?? -1, stdout, stderr };
}

/** Answers 2 for "EUR", an error for "XXX", and never for anything else. */
const rates = createServer(({ url }, response) => {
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
  writeProgram(join(modules, "service.ts"), source);
  await once(rates.listen(0, "127.0.0.1"), "listening");
}, 300_000);

afterAll(async () => {
  rates.close();
  rates.closeAllConnections();
  await rm(scratch, { recursive: true });
});

it("finds the tutorial's fourteen steps, of which one is a deadlock", () => {
  expect(snippetsOf(tutorial).map(({ status }) => status)).toEqual([
    0, 0, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0,
  ]);
});

it.for(snippetsOf(tutorial))(
  "prints the output that the tutorial shows for the step at line $line",
  { timeout: 120_000 },
  async (step) => {
    await writeFile(join(project, "step.mts"), step.source);
    const expected = {
      status: step.status,
      stdout: "",
      stderr: "",
      [step.stream]: portable(step.output ?? ""),
    };
    const ended = runInProject(runStep);
    expect({ ...ended, stderr: portable(ended.stderr) }).toEqual(expected);
  },
);

interface Ask {
  readonly path: string;
  readonly timeoutMs?: number;
  /** Resets the connection once the request is sent, or once the answer has begun. */
  readonly reset?: "sent" | "answering";
  readonly onAnswer?: () => void;
}

async function startService(env: Record<string, string> = {}) {
  const RATES_URL = `http://127.0.0.1:${(rates.address() as AddressInfo).port}`;
  const child = spawn(process.execPath, ["--expose-gc", "--import", "./probe.js", "service.js"], {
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

const TEA = '{"item":"tea","cents":300}';
const MILK = '{"item":"milk","cents":400}';

/** Each kind of request, with its share of 120 and its outcome. The last five, a third, are reset or time out. */
const KINDS: [count: number, ask: Ask, outcome: string][] = [
  [60, { path: "/prices?item=tea" }, `200 [${TEA}]`],
  [8, { path: "/prices?item=tea&item=milk" }, `200 [${TEA},${MILK}]`],
  [8, { path: "/stream?item=tea&item=milk" }, `200 ${TEA}\n${MILK}`],
  [2, { path: "/prices?item=tea&currency=EUR" }, '200 [{"item":"tea","cents":600}]'],
  [2, { path: "/prices?item=slow&item=unknown" }, "404"],
  [28, { path: "/prices?item=slow", timeoutMs: 10 }, "504"],
  [1, { path: "/prices?item=tea&currency=never", timeoutMs: 10 }, "504"],
  [1, { path: "/stream?item=slow", timeoutMs: 10 }, "504"],
  [5, { path: "/prices?item=slow", reset: "sent" }, "broken"],
  [5, { path: "/stream?item=tea&item=slow", reset: "answering" }, "broken"],
];
const MIX = KINDS.flatMap(([count, ask, outcome]) =>
  Array.from({ length: count }, () => ({ ask, outcome })),
);

it("compiles the service", async () => {
  const folder = programFolder();
  onTestFinished(() => rm(folder, { recursive: true }));
  writeProgram(join(folder, "service.ts"), source);
  expect([source.includes("createServer"), await typeErrors(folder)]).toEqual([true, ""]);
});

it("serves many clients, of which a third go away or time out, in flat memory", {
  timeout: 900_000,
}, async () => {
  const { child, ended, ask, inspect } = await startService();
  const wrong = new Set<string>();
  const heaps: number[] = [];
  let sent = 0;
  for (let round = 1; round <= ROUNDS; round++) {
    const client = async () => {
      while (sent < (round * REQUESTS) / ROUNDS) {
        // A stride without a factor in common with the length mixes the kinds.
        const kind = MIX[(sent++ * 7) % MIX.length] as (typeof MIX)[number];
        const outcome = await ask(kind.ask);
        if (outcome !== kind.outcome) wrong.add(`${JSON.stringify(kind.ask)}: ${outcome}`);
      }
    };
    await Promise.all(Array.from({ length: CLIENTS }, client));
    const { goroutines, heapBytes } = await inspect();
    expect({ round, wrong: [...wrong], goroutines }).toEqual({ round, wrong: [], goroutines: 1 });
    heaps.push(heapBytes);
  }
  // The lowest of three rounds each, since the number of open connections varies.
  const grownBytes = Math.min(...heaps.slice(-3)) - Math.min(...heaps.slice(2, 5));
  expect(grownBytes / (REQUESTS / 2)).toBeLessThan(20);
  child.kill("SIGTERM");
  expect(await ended).toEqual({ status: 0, stderr: "" });
});

it("answers 500 and logs the error if the rates service keeps failing", async () => {
  const { child, ended, ask } = await startService();
  expect(await ask({ path: "/prices?item=tea&currency=XXX" })).toBe("500");
  child.kill("SIGTERM");
  expect(await ended).toEqual({ status: 0, stderr: expect.stringContaining("answers 500") });
});

it("lets requests finish after SIGTERM, and cancels those that outlast the grace period", async () => {
  const { child, ended, ask } = await startService({ GRACE_MS: "2000" });
  const arrival = async () => (await once(rates, "request"))[1];
  const finishing = ask({ path: "/prices?item=tea&currency=later" });
  const rate = await arrival();
  const waiting = ask({ path: "/prices?item=tea&currency=never" });
  await arrival();
  const streaming = ask({
    path: "/stream?item=tea&item=slow",
    onAnswer: () => child.kill("SIGTERM"),
  });
  await once(child.stdout, "data");
  rate.end("1");
  expect(await Promise.all([finishing, waiting, streaming])).toEqual([
    `200 [${TEA}]`,
    "503",
    "broken",
  ]);
  expect(await ended).toEqual({ status: 0, stderr: "" });
});

it("has types that need only the library of the DOM", async () => {
  // The others need a package of their own, or are not modules.
  const entries = Object.keys(manifest.exports).filter((path) => !/nats|ts-chan|\.json/.test(path));
  const imports = entries.map(
    (path, n) => `export * as m${n} from "goroutine-kit${path.slice(1)}";`,
  );
  const compilerOptions = {
    lib: ["es2022", "dom"],
    types: [],
    module: "nodenext",
    strict: true,
    noEmit: true,
  };
  await writeFile(join(modules, "page.ts"), imports.join("\n"));
  await writeFile(
    join(modules, "tsconfig.json"),
    JSON.stringify({ compilerOptions, files: ["page.ts"] }),
  );
  expect(await typeErrors(modules)).toBe("");
});

it.each([
  ["goroutine-kit", "Mutex", "await new Mutex().lock()"],
  ["goroutine-kit", "newTimer", "newTimer(Infinity)"],
  ["goroutine-kit", "background, withCancel", "withCancel(background())[1]"],
  ["goroutine-kit/threading", "Lock", "await new Lock().acquire()"],
])(
  "lets a bundle of %s use %s on an engine without Symbol.dispose",
  async (entry, names, value) => {
    const contents = `import { ${names} } from "${entry}";
    globalThis.result = (async () => { using _ = ${value}; return "disposed"; })();`;
    const { outputFiles } = buildSync({
      stdin: { contents, resolveDir: project },
      bundle: true,
      target: "es2022",
      write: false,
    });
    const older = `{
    const native = Symbol;
    globalThis.Symbol = (description) => native(description);
    for (const name of Object.getOwnPropertyNames(native)) if (!/dispose|^(name|length)$/i.test(name)) Symbol[name] = native[name];
  }`;
    const page = {
      result: Promise.resolve("not run"),
      performance,
      queueMicrotask,
      setTimeout,
      setInterval,
      clearInterval,
    };
    runInNewContext(`${older}${outputFiles[0]?.text}`, page);
    expect(await page.result).toBe("disposed");
  },
);
