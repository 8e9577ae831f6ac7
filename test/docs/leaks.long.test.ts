/**
 * No TypeScript program in a guide or on a page leaks a goroutine, unless that is its lesson. Readers copy these
 * programs into others that live on.
 */

import { rmSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { readExamples } from "../../src/tools/cli/examples/catalogue.ts";
import { readText } from "../../src/tools/root.ts";
import { natsServer, Server } from "../extras/nats/server.ts";
import { namesIn } from "../repository/sources.ts";
import { type Ended, programFolder, root, runNode, writeProgram } from "./programs.ts";
import { pagesIn, snippetsOf } from "./snippets.ts";

/** Lets the program live on after `main`, and fails it if goroutines remain. */
const GUARD = `import { isMainThread } from "node:worker_threads";
import { dump, NumGoroutine } from "goroutine-kit";

const exit = process.exit.bind(process);
if (isMainThread) {
  process.on("exit", () => {
    if (NumGoroutine() === 0) return;
    console.error("leaked:", dump());
    process.exitCode = 70;
  });
  process.exit = (status) => {
    if (status) exit(status);
    // Goroutines that wait for timers or I/O may still end. The limit is for those that keep the process alive.
    setInterval(() => NumGoroutine() === 0 && exit(), 5).unref();
    setTimeout(exit, 15_000).unref();
  };
}`;

/** The programs of pages whose lesson is a deadlock. */
const DEADLOCKS = /philosophers-deadlock|programs\/philosophers/;

interface Program {
  readonly title: string;
  readonly source: string;
  readonly needs?: string | undefined;
}

const ofGuides: Program[] = pagesIn(root).flatMap((page) =>
  snippetsOf(readText(join(root, page)))
    .filter(({ status, leaks, isVitest }) => status === 0 && !leaks && !isVitest)
    .map((snippet) => ({ ...snippet, title: `${page}:${snippet.line}` })),
);

const ofPages: Program[] = [
  "site/front/first.ts",
  ...namesIn("site/playground/programs").map((name) => `site/playground/programs/${name}`),
  ...readExamples(root).flatMap(({ folder, programs }) =>
    programs.map(({ file }) => `examples/${folder}/${file}`),
  ),
]
  .filter((path) => path.endsWith(".ts") && !DEADLOCKS.test(path))
  .map((path) => ({ title: path, source: readText(join(root, path)) }));

const folder = programFolder();

beforeAll(() => {
  writeProgram(join(folder, "guard.ts"), GUARD);
});

afterAll(() => rmSync(folder, { recursive: true }));

function runGuarded({ title, source }: Program, env: NodeJS.ProcessEnv = {}): Promise<Ended> {
  const file = join(folder, title.replace(/\W/g, "-"));
  writeProgram(`${file}.ts`, source);
  return runNode(["--import", pathToFileURL(join(folder, "guard.js")).href, `${file}.js`], env);
}

describe("the check for leaks", () => {
  it.for([
    { title: "at the top level", start: "leak();" },
    { title: "in main", start: "main(leak);" },
    { title: "in a simulation", start: "await simulate(1, leak);" },
  ])("finds a sender without a receiver $title", async ({ title, start }) => {
    const source = `import { chan, go, main } from "goroutine-kit";
      import { simulate } from "goroutine-kit/testing";
      const leak = () => go(() => chan().send(1));
      ${start}`;
    const { status, stderr } = await runGuarded({ title, source });
    expect(status).not.toBe(0);
    expect(stderr).toMatch(/leaked:|LeakError/);
  });
});

describe("the programs in guides and on pages", () => {
  it.for([...ofGuides, ...ofPages])(
    "$title leaks no goroutine",
    { timeout: 120_000 },
    async (program, { skip }) => {
      if (program.needs === "nats-server" && natsServer === null) return skip("no nats-server");
      await using server = program.needs === "nats-server" ? await Server.start() : null;
      const env = server === null ? {} : { NATS_URL: `127.0.0.1:${server.port}` };
      const { status, stderr } = await runGuarded(program, env);
      expect(status, stderr).toBe(0);
    },
  );
});
