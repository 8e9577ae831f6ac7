// How a worker finds a function in a module that has changed on disk, is still being evaluated, or has a broken dependency.
// @module-tag slow-platform

import fs, { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, afterEach, expect, it, onTestFinished, vi } from "vitest";
import {
  configureWorkers,
  GOMAXPROCS,
  parallel,
  recycleWorkers,
  shutdown,
} from "../../../src/csp/parallel/index.ts";
import { compiledRoot } from "../../compiled.ts";

const folder = mkdtempSync(join(compiledRoot, "modules-"));
const HEAD = `import { isMainThread, parallel } from "goroutine-kit/parallel";`;
const job = (name: string, fn = `() => "${name}"`) =>
  `export const ${name} = parallel(import.meta.url, ${fn});`;

function deploy(name: string, ...lines: string[]): string {
  writeFileSync(join(folder, name), [HEAD, ...lines].join("\n"));
  return pathToFileURL(join(folder, name)).href;
}

GOMAXPROCS(1);
afterEach(shutdown);
afterAll(() => rmSync(folder, { recursive: true }));

it("fails every kind of call to a function that has gone", async () => {
  const stream = (name: string) => job(name, `async function* () { yield "${name}"; }`);
  const { a, c } = await import(deploy("moved.mjs", job("a"), job("b"), stream("c"), stream("d")));
  deploy("moved.mjs", job("b"), job("e"), stream("d"), stream("f"));
  for (const use of [a, a.warmUp, () => a.until(new AbortController().signal), () => c().next()])
    await expect(use()).rejects.toThrow(/moved\.mjs.*restart the process/);
});

it("reloads functions that were moved or edited, and refuses to lose one that is in use", async () => {
  // The first function is in use before the others are declared.
  const warm = "if (isMainThread) await a.warmUp();";
  const stream = (name: string) => job(name, `async function* () { yield "${name}"; }`);
  const { a, b } = await import(deploy("warm.mjs", job("a"), warm, stream("b"), stream("c")));
  deploy("warm.mjs", stream("b"), job("a"));
  await recycleWorkers({ warmFirst: true });
  expect([await a(), (await b().next()).value]).toEqual(["a", "b"]);
  deploy("warm.mjs", job("a"), stream("c"));
  await expect(recycleWorkers({ warmFirst: true })).rejects.toThrow("warm.mjs");
  expect((await b().next()).value).toBe("b");
  await shutdown();
  deploy("warm.mjs", job("a", "() => 2"), stream("b"), stream("c"));
  expect(await a()).toBe(2);
});

it("takes a function appended to others from the same wrapper, or inserted", async () => {
  const wrapped = (...names: string[]) =>
    deploy(
      "wrapped.mjs",
      "const wrap = (f) => () => f();",
      ...names.map((name) => job(name, `wrap(() => "${name}")`)),
    );
  const { a, b } = await import(wrapped("a", "b"));
  await a.warmUp();
  wrapped("a", "b", "c");
  await recycleWorkers({ warmFirst: true });
  wrapped("a", "c", "b");
  await recycleWorkers({ warmFirst: true });
  expect([await a(), await b()]).toEqual(["a", "b"]);
});

it("reloads an unchanged module although only the main thread declares an unused function", async () => {
  const { a } = await import(
    deploy("extra.mjs", job("a"), "if (isMainThread) parallel(import.meta.url, () => {});")
  );
  await a.warmUp();
  await expect(recycleWorkers({ warmFirst: true })).resolves.toBeUndefined();
});

it("leaves a test's mock of readFileSync alone", () => {
  const read = vi.spyOn(fs, "readFileSync");
  onTestFinished(() => read.mockRestore());
  parallel(deploy("mocked.mjs"), () => {});
  expect(read).not.toHaveBeenCalled();
});

it("runs a function of a loaded dependency whose file is gone", async () => {
  const { gone } = await import(deploy("gone.mjs", job("gone")));
  const { user } = await import(deploy("user.mjs", `import "./gone.mjs";`, job("user")));
  await user();
  rmSync(join(folder, "gone.mjs"));
  expect(await gone()).toBe("gone");
});

it("waits for the top-level await of a module, also if another module imports it", async () => {
  const setUp = `const state = isMainThread || await new Promise((resolve) => { globalThis.connect = resolve; });`;
  const { read } = await import(deploy("inner.mjs", job("read", "() => state"), setUp));
  const { outer } = await import(deploy("outer.mjs", `import "./inner.mjs";`, job("outer")));
  const { isWaiting, connect } = await import(
    deploy(
      "control.mjs",
      job("isWaiting", `() => "connect" in globalThis`),
      job("connect", `() => globalThis.connect("ready")`),
    )
  );
  const first = outer();
  await expect.poll(() => isWaiting()).toBe(true);
  const second = read().catch(String);
  await isWaiting();
  await connect();
  expect([await first, await second]).toEqual(["outer", "ready"]);
});

it("survives a CommonJS dependency that throws, but not a stray rejection beside it", async () => {
  const onWorker = (code: string) =>
    `if (!require("node:worker_threads").isMainThread) { ${code} throw new Error("no settings"); }`;
  writeFileSync(join(folder, "broken.cjs"), onWorker(""));
  writeFileSync(join(folder, "stray.cjs"), onWorker(`Promise.reject(new Error("stray"));`));
  const { count } = await import(
    deploy(
      "count.mjs",
      "let n = 0;",
      job("count", "() => new Promise((done) => setTimeout(done, 0, ++n))"),
    )
  );
  const { broken } = await import(deploy("broken.mjs", `import "./broken.cjs";`, job("broken")));
  const { second } = await import(deploy("second.mjs", `import "./broken.cjs";`, job("second")));
  const { stray } = await import(deploy("stray.mjs", `import "./stray.cjs";`, job("stray")));
  const setUp = `import { existsSync } from "node:fs";
    while (!isMainThread && !existsSync(new URL("go-on", import.meta.url))) await new Promise((done) => setTimeout(done, 5));`;
  const { slow } = await import(deploy("slow.mjs", setUp, job("slow")));
  const death = new Promise((onError) => configureWorkers({ onError }));
  await count();
  await expect(broken()).rejects.toThrow("no settings");
  const unrelated = slow();
  await expect(second()).rejects.toThrow("no settings");
  writeFileSync(join(folder, "go-on"), "");
  expect(await unrelated).toBe("slow");
  expect(await count()).toBe(2);
  await expect(stray()).rejects.toThrow("no settings");
  expect(await death).toMatchObject({ cause: { message: "stray" } });

  const statuses = async (...calls: unknown[]) =>
    (await Promise.allSettled(calls)).map(({ status }) => status);
  await shutdown();
  expect(await statuses(broken(), second())).toEqual(["rejected", "rejected"]);
  await shutdown();
  expect(await statuses(broken(), count())).toEqual(["rejected", "fulfilled"]);
});
