// The packed package in an empty project, which the commands of docs/tutorial.md set up. The tutorial's steps run there as
// it tells its readers to run them, and the service of docs/services.md as it is printed, with real clients on loopback.
// The project also serves to check the package's types and `using` for a web page.

import { once } from "node:events";
import { glob, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { runInNewContext } from "node:vm";
import { buildSync } from "esbuild";
import { expect, it } from "vitest";
import manifest from "../../package.json" with { type: "json" };
import { channels } from "../api/strict/channels.ts";
import { peers } from "../api/strict/peers.ts";
import { moduleOf } from "../api/strict/table.ts";
import {
  modules,
  project,
  rates,
  runInProject,
  source,
  startService,
  TEA,
  tutorial,
} from "./packed-project.ts";
import { root, typeErrors } from "./programs.ts";
import { commandBlocksOf, portable, snippetsOf } from "./snippets.ts";

const [, [runStep = []] = []] = commandBlocksOf(tutorial);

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

it("contains the code of just those packages that the manual lists, each with its licence", async () => {
  const bundled = new Set<string>();
  for await (const file of glob(join(project, "node_modules/goroutine-kit/dist/**/*.js")))
    for (const [, name] of (await readFile(file, "utf8")).matchAll(/^\/\*! (\S+)$/gm)) {
      const text = await readFile(join(root, `node_modules/${name}/package.json`), "utf8");
      bundled.add(`${name} ${JSON.parse(text).license}`);
    }
  const guide = await readFile(join(root, "docs/where-it-works.md"), "utf8");
  const [section = ""] = /^### Bundled code.*?^#/ms.exec(guide) ?? [];
  const listed = [...section.matchAll(/`(\S+)`(?=.* \| (\S+) \|$)/gm)].map(
    ([, name, licence]) => `${name} ${licence}`,
  );
  expect(listed).toContain("acorn MIT");
  expect(listed.sort()).toEqual([...bundled].sort());
});

it("compiles the service but rejects a mistake, in the tutorial's set-up", async () => {
  const mistake = `import { type Chan, chan } from "goroutine-kit";
    export const anything: Chan<unknown> = chan<number>();`;
  await writeFile(join(project, "step.mts"), mistake);
  expect(source).toContain("createServer");
  expect(runInProject(["npx", "tsc"]).stdout.match(/^\S.*/gm)).toEqual([
    expect.stringMatching(/^step\.mts.*'Chan<number>' is not assignable/),
  ]);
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
  expect(await ended).toEqual({ status: 1, stderr: "" });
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

it("judges each program of test/api/strict correctly", async () => {
  const tables = Object.entries({ channels, peers });
  const compilerOptions = {
    module: "preserve",
    paths: { "ts-chan": [join(root, "node_modules/ts-chan")] },
    skipLibCheck: true,
    strict: true,
    target: "esnext",
    noEmit: true,
  };
  for (const [name, table] of tables) await writeFile(join(modules, `${name}.ts`), moduleOf(table));
  const files = tables.map(([name]) => `${name}.ts`);
  await writeFile(join(modules, "tsconfig.json"), JSON.stringify({ compilerOptions, files }));
  expect(await typeErrors(modules)).toBe("");
});

it("names the channel's element type in the error for a wrong value", async () => {
  const program = `import { chan, send } from "goroutine-kit";
    send(chan<"up" | "down">(), "donw");
    send(chan<number>(), await chan<number>().recv());`;
  const compilerOptions = { module: "preserve", strict: true, target: "esnext", noEmit: true };
  await writeFile(join(modules, "wrong.ts"), program);
  await writeFile(
    join(modules, "tsconfig.json"),
    JSON.stringify({ compilerOptions, files: ["wrong.ts"] }),
  );
  expect((await typeErrors(modules)).match(/^\S.*/gm)).toEqual([
    expect.stringMatching(/to parameter of type '"(up|down)" \| "(up|down)"'/),
    expect.stringContaining("to parameter of type 'number'"),
  ]);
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
