// Small deterministic programs that try the edges of Node: its loader, its event loop, and the ways in which a process ends.

const GO =
  'import { background, chan, errgroup, go, Gosched, main, Mutex, select, sleep, WaitGroup, withTimeout } from "goroutine-kit";\n';
const PY =
  'import { currentThread, Event, Future, getIdent, Lock, main, Queue, setExcepthook, sleep, SystemExit, Thread, ThreadPoolExecutor } from "goroutine-kit/threading";\n';
const WAIT = "const wait = (ms) => new Promise((done) => setTimeout(done, ms));\n";
const ORDER =
  'setTimeout(() => console.log("timeout"), 5); Promise.resolve().then(() => console.log("promise")); process.nextTick(() => console.log("tick")); console.log("sync");';

/** The files beside the programs. */
export const FILES = {
  "package.json": '{ "type": "module", "imports": { "#db": "./lib/db.js" } }',
  "lib/db.js": "export const rows = []; export const insert = (row) => rows.push(row);",
  "lib/config.js": "export const port = await Promise.resolve(80);",
  "lib/stock.json": '{ "apples": 3 }',
  "lib/ids.cjs":
    'let last = 0; const stock = require("./stock.json"); exports.next = () => { for (let i = 0; i < 2; i++) last++; return last + stock.apples--; };',
  "lib/bridge.cjs": 'module.exports = require("./db.js");',
  "lib/types.ts":
    "export interface Job { id: number }\nexport const twice = <T,>(x: T): T[] => [x, x];",
  "lib/never.js": "await new Promise(() => {});",
  "lib/guarded.js": "export const isMain = import.meta.main;",
  "node_modules/counter/package.json": '{ "name": "counter", "main": "index.js" }',
  "node_modules/counter/index.js":
    "let n = 0; const later = setTimeout; exports.next = () => new Promise((done) => later(() => done(++n), 5));",
  "lib/plugin.ts":
    'console.log("registered"); export const name: string = "plugin"; export type Name = string;',
  "lib/sloppy.cts": "const n: number = 4; module.exports = { n };",
  "node_modules/disk/index.js":
    'exports.save = () => require("fs").writeFileSync(__dirname + "/log", "x");',
  "lib/reader.js": 'import "node:fs";',
  "strict/package.json": '{ "type": "commonjs" }',
  "plain/package.json": "{}",
};

export const PROGRAMS = {
  "worker-pool.ts": `${GO}main(async () => { const jobs = chan<number>(), wg = new WaitGroup(); let sum = 0;
    for (let i = 0; i < 3; i++) wg.go(async () => { for await (const n of jobs) sum += n; });
    for (let n = 1; n <= 10; n++) await jobs.send(n); jobs.close(); await wg.wait(); console.log(sum); });`,
  "generator-main.js": `${GO}main(function* () { const c = chan(1); yield* c.send(1); console.log(yield* c.recv()); });`,
  "context-timeout.js": `${GO}main(async () => { const [ctx] = withTimeout(background(), 10); await ctx.done().recv(); console.log(String(ctx.err())); });`,
  "main-leaves-ticker.js": `${GO}main(async () => { setInterval(() => {}, 1000); go(async () => { for (;;) await sleep(100); }); await sleep(5); console.log("end"); });`,
  "main-returns-at-once.js": `${GO}main(() => { go(() => console.log("started")); });`,
  "main-exit-code.js": `${GO}main(async () => { await sleep(1); process.exitCode = 3; });`,
  "main-throws.js": `${GO}main(async () => { console.log("before"); throw new TypeError("bad input"); });`,
  "panic.js": `${GO}main(async () => { go(() => { throw new Error("boom"); }); await sleep(50); console.log("never"); });`,
  "panic-as-main-returns.js": `${GO}main(() => { go(() => { throw new Error("late boom"); }); });`,
  "panic-handled.js": `${GO}process.on("uncaughtException", (e) => console.log("caught", e.name)); main(async () => { go(() => { throw new Error("boom"); }); await sleep(50); console.log("goes on"); });`,
  "deadlock.js": `${GO}main(async () => { console.log("sending"); await chan().send(1); });`,
  "deadlock-beside-unref.js": `${GO}setInterval(() => {}, 50).unref(); main(() => chan().recv());`,
  "signal-timeout-in-main.js": `${GO}main(async () => { try { await chan().recv({ signal: AbortSignal.any([AbortSignal.timeout(20)]) }); } catch (e) { console.log(e.name); } });`,
  "signal-timeout-unused.js": `const s = AbortSignal.timeout(5000); s.onabort = () => console.log("aborted"); console.log("end");`,
  "sigint-listener.js": `${GO}process.on("SIGINT", () => {}); main(async () => { await sleep(1); console.log("ok"); });`,
  "errgroup-unread.js": `${GO}main(async () => { const [g] = errgroup.withContext(background()); await g.go(() => { throw new Error("disk full"); }); await sleep(5); });`,
  "threads-queue.ts": `${PY}main(async () => { const q = new Queue<number>(); const t = new Thread({ target: async () => console.log(currentThread().name, getIdent(), await q.get()) }); t.start(); await q.put(7); await t.join(); console.log(currentThread().name, getIdent()); });`,
  "threads-outlive-main.js": `${PY}main(() => { new Thread({ target: async () => { await sleep(5); console.log("late"); } }).start(); new Thread({ daemon: true, target: async () => { for (;;) await sleep(1); } }).start(); });`,
  "threads-system-exit.js": `${PY}main(() => { throw new SystemExit(0); });`,
  "threads-main-throws.js": `${PY}main(async () => { await sleep(1); throw new RangeError("no seats"); });`,
  "threads-excepthook.js": `${PY}setExcepthook(({ excValue }) => console.log("hook", excValue.message)); main(() => new Thread({ target() { throw new Error("x"); } }).start());`,
  "threads-deadlock.js": `${PY}main(async () => { const l = new Lock(); await l.acquire(); await l.acquire(); });`,
  "executor-left-open.js": `${PY}main(async () => { console.log(await new ThreadPoolExecutor().submit(() => currentThread().name).result()); });`,
  "callback-saves.js": `${PY}main(async () => { const f = new Future(); f.addDoneCallback(async () => { await sleep(20); console.log("saved"); }); f.setResult(1); });`,
  "callback-fails.js": `${PY}main(async () => { const f = new Future(); f.addDoneCallback(async () => { await sleep(20); throw new Error("save failed"); }); f.setResult(1); });`,
  "callback-hangs.js": `${PY}main(async () => { const f = new Future(); f.addDoneCallback(() => new Event().wait()); f.setResult(1); });`,
  "order.mjs": ORDER,
  "order-with-await.mjs": `${ORDER} await 0;`,
  "plain/order.js": ORDER,
  "plain/order-detected.js": `import "node:util"; ${ORDER}`,
  "plain/commonjs.js":
    'const { main, sleep } = require("goroutine-kit"); if (require.main === module) main(async () => { await sleep(1); console.log(__filename.endsWith("commonjs.js")); });',
  "plain/typed.ts":
    'import { sleep } from "goroutine-kit"; const n: number = 2; await sleep(n); console.log(n, import.meta.main);',
  "exit-in-try.js": `${WAIT}try { await wait(5); console.log("done"); process.exit(0); } catch (e) { console.log("caught"); process.exitCode = 1; } finally { console.log("finally"); }`,
  "exit-in-then.js": `${WAIT}wait(5).then(() => process.exit(0)).catch((e) => { console.error(e); process.exit(1); }); setInterval(() => {}, 100);`,
  "exit-by-name.js":
    'import { argv, exit, stdout } from "node:process"; stdout.write(`${argv.length} arguments\\n`); exit(4);',
  "exit-listener.js":
    'process.on("exit", (code) => { console.log("exit", code); process.exitCode = 0; }); process.exit(2);',
  "exit-listener-asserts.js":
    'import assert from "node:assert"; process.on("exit", () => assert.ok(1 > 2, "not all done"));',
  "before-exit-again.js":
    'let n = 0; process.on("beforeExit", () => { console.log("before", n); if (n++ < 2) setTimeout(() => {}, 1); });',
  "rejection.js": 'Promise.reject(new Error("lost")); setTimeout(() => console.log("never"), 20);',
  "rejection-handled.js":
    'process.on("unhandledRejection", (e) => console.log("seen", e.message)); Promise.reject(new Error("lost")); setTimeout(() => console.log("goes on"), 5);',
  "timer-throws-handled.js":
    'process.on("uncaughtException", (e) => console.log("seen", e.message)); setTimeout(() => { throw new Error("a"); }, 1); setTimeout(() => console.log("goes on"), 20);',
  "throws-after-await.js": `${WAIT}await wait(1); null.x;`,
  "throws-a-string.js": 'throw "oops";',
  "await-unsettled.js": 'import "./lib/never.js";',
  "unref-interval.js": `${WAIT}setInterval(() => console.log("sweep"), 60_000).unref(); await wait(5); console.log("done");`,
  "events.js":
    'import { EventEmitter, once } from "node:events"; const e = new EventEmitter(); setTimeout(() => e.emit("up", 1), 2); console.log(await once(e, "up"));',
  "pipe-to-stdout.js":
    'import { Readable } from "node:stream"; import { pipeline } from "node:stream/promises"; await pipeline(Readable.from(["a\\n", "b\\n"]), process.stdout); console.log("after");',
  "console.js":
    'import { log } from "node:console"; console.count("n"); console.group("g"); console.table([{ a: 1 }]); log("é %d", 5);',
  "async-local.js": `import { AsyncLocalStorage } from "node:async_hooks"; ${WAIT}const s = new AsyncLocalStorage(); await s.run(7, async () => { await wait(1); console.log(s.getStore()); });`,
  "fake-fetch.js":
    'globalThis.fetch = async () => new Response("7"); console.log(await (await fetch("/price")).json());',
  "globals.js":
    'globalThis.hits = (globalThis.hits ?? 0) + 1; process.env.MODE = (process.env.MODE ?? "") + "x"; const log = console.log; console.log = (...a) => log("[app]", ...a); console.log(hits, process.env.MODE);',
  "global-symbol.js":
    'const key = Symbol.for("app.db"); globalThis[key] ??= { n: 0 }; console.log(++globalThis[key].n);',
  "imports-with-state.js":
    'import { insert } from "#db"; import stock from "./lib/stock.json" with { type: "json" }; import { next } from "./lib/ids.cjs"; console.log(insert(1), stock.apples--, next());',
  "require-of-module.js":
    'import db from "./lib/bridge.cjs"; import { rows } from "./lib/db.js"; console.log(db.insert(1), rows.length);',
  "package-with-state.js": 'import { next } from "counter"; console.log(await next());',
  "dynamic-import.js": `${WAIT}await wait(1); const { port } = await import("./lib/config.js"); console.log(port); await import("./absent.js").catch((e) => console.log(e.code));`,
  "is-main.js":
    'import { pathToFileURL } from "node:url"; import { isMain } from "./lib/guarded.js"; console.log(import.meta.url === pathToFileURL(process.argv[1]).href, import.meta.main, isMain, import.meta.resolve("./lib/db.js").endsWith("db.js"));',
  "types.ts":
    'import { type Job, twice } from "./lib/types.ts"; const job: Job = { id: 1 }; for (let i = 0; i < 1; i++) console.log(twice(job));',
  "syntax-error.js": "console.log(1);\nlet = = 1;",
  "shebang.js":
    '#!/usr/bin/env node\nlet n = 3; do n--; while (n > 0); console.log(n, new Error().stack.split("\\n")[1].match(/(\\w+\\.js:\\d+):/)[1]);',
  "using.js": `${GO}const m = new Mutex(); { using _ = await m.lock(); console.log("held"); } console.log(m.tryLock() !== false);`,
  "stack-overflow.js": "const f = () => f() + 1; f();",
  "observer.js": `${GO}import { observe } from "goroutine-kit/observe"; observe({ started: () => console.log("a start") }); main(() => {});`,
  "race-and-settle.js": `${WAIT}const results = await Promise.allSettled([wait(2).then(() => 1), Promise.reject(new Error("no"))]); console.log(results.map((r) => r.status), await Promise.race([wait(50).then(() => "slow"), wait(1).then(() => "fast")]));`,
  "wrapped-stdout.js": `${GO}const write = process.stdout.write.bind(process.stdout); process.stdout.write = (text) => write("> " + text); main(async () => { await sleep(1); console.log("a"); });`,
  "exit-in-executor.js": `${PY}main(async () => { await new ThreadPoolExecutor().submit(() => { console.log("x"); process.exit(0); }).result(); });`,
  "create-require.js":
    'import { createRequire } from "node:module"; console.log(createRequire(import.meta.url)("./lib/ids.cjs").next());',
  "misspelt-import.ts": 'import { twic } from "./lib/types.ts"; console.log(twic(1));',
  "unused-import.ts": 'import { name } from "./lib/plugin.ts"; console.log("main");',
  "inline-type-import.ts": 'import { type Name } from "./lib/plugin.ts"; console.log("main");',
  "type-import.ts": 'import type { Name } from "./lib/plugin.ts"; console.log("main");',
  "missing-extension.js": 'import "./lib/db";',
  "strict/import-in-commonjs.js": 'import "node:util"; console.log(1);',
  "strict/typed.ts":
    'const { n }: { n: number } = require("../lib/sloppy.cts"); console.log(n, require.main === module);',
  "typed-syntax-error.ts": "const n: number = ;",
  "assert-message.ts":
    'import assert from "node:assert"; const seats: number = -1; try { assert(seats >= 0 && seats < 9); } catch (e) { console.log(e.message); }',
  "patched-built-ins.js":
    'Map.prototype.hits = (Map.prototype.hits ?? 0) + 1; const { stringify } = JSON; JSON.stringify = (x) => "<" + stringify(x); console.log(new Map().hits, JSON.stringify(1));',
  "frozen-built-in.js":
    "console.log(Object.isFrozen(WeakRef.prototype)); Object.freeze(WeakRef.prototype);",
  "fake-random.js":
    "const draw = Math.random; console.log(draw() === 0.5); Math.random = () => 0.5;",
  "changes-folder.js":
    'const before = process.cwd(); process.chdir("lib"); console.log(process.cwd().slice(before.length + 1));',
  "lines-like-frames.js": 'console.log("Schedule:\\n  at noon (index 1)\\n    at node:3 we stop");',
  "plain/strict.ts":
    'import { join } from "node:path"; Object.freeze({ n: 1 } as { n: number }).n = 2;',
  "namespace-of-types.ts":
    "namespace Shop { export type Price = number } const tea: Shop.Price = 2; console.log(tea);",
  "marks.js":
    'performance.mark("start"); console.log(performance.getEntriesByType("mark").length);',
  "no-line-break.js": 'process.stdout.write("half");',
  "exit-code-text.js": 'process.exitCode = "0"; console.log("fine");',
  "rejects-undefined.js": "Promise.reject();",
  "rejection-handled-in-time.js":
    'const p = Promise.reject(new Error("x")); process.nextTick(() => p.catch(() => console.log("handled")));',
  "microtask-throws.js": 'queueMicrotask(() => { throw new Error("in a microtask"); });',
  "listener-throws.js":
    'process.on("uncaughtException", () => { throw new Error("again"); }); throw new Error("first");',
  "emitter-error.js":
    'import { EventEmitter } from "node:events"; new EventEmitter().emit("error", new Error("unheard"));',
  "future-unread.js": `${PY}main(async () => { await using pool = new ThreadPoolExecutor(); pool.submit(() => { throw new Error("disk full"); }); });`,
  "future-read-at-exit.js": `${GO}const [g] = errgroup.withContext(background()); g.go(() => { throw new Error("x"); }); process.once("beforeExit", () => g.wait().catch((e) => console.log(e.message)));`,
  "unref-immediate.js": 'setImmediate(() => console.log("never")).unref(); console.log("end");',
  "unref-immediate-after-timer.js":
    'setTimeout(() => setImmediate(() => console.log("never")).unref(), 50);',
  "unref-immediate-beside-others.js":
    'setImmediate(() => setImmediate(() => console.log("never")).unref()); setImmediate(() => console.log("runs")).unref();',
  "unref-immediate-before-timer.js":
    'setImmediate(() => console.log("runs")).unref(); setTimeout(() => {}, 50);',
  "unref-timeout.js": 'setTimeout(() => console.log("never"), 5).unref(); console.log("end");',
  "web-streams.js":
    "for await (const n of ReadableStream.from([1, 2]).pipeThrough(new TransformStream())) console.log(n);",
  "structured-clone.js":
    'console.log(structuredClone(new Map([[1, new URL("http://a/b").pathname]])));',
  "abort-controller.js":
    'import { setTimeout } from "node:timers/promises"; const c = new AbortController(); const p = setTimeout(9e4, 0, c); c.abort(); await p.catch((e) => console.log(e.name));',
};

/** Each with the words of its refusal. */
export const REFUSED = {
  "test.js": [
    'import { test } from "node:test"; test("adds", () => {});',
    "test.js imports node:test",
  ],
  "stdin.js": ["for await (const line of process.stdin) console.log(line);", "standard input"],
  "file.js": ['import "./lib/reader.js";', "reader.js imports node:fs"],
  "workers.js": ['import "goroutine-kit/parallel";', "workers.js imports goroutine-kit/parallel"],
  "package.js": ['import { save } from "disk";\ntry { save(); } catch {}', "FileSystemWrite)"],
  "fetch.js": [
    'try { await fetch("http://127.0.0.1:1"); } catch {}',
    "at fetch.js:1  try { await fetch(",
  ],
  "namespace.ts": ['namespace Shop { throw new Error("always"); }', "namespace.ts has a namespace"],
  "decorator.ts": ["const log = (f: unknown) => f; class A { @log run() {} }", "has a decorator"],
  "gzip.js": [
    'import { gzip } from "node:zlib"; await new Promise((done) => gzip("x", done));',
    "real I/O",
  ],
  "capture.js": ["process.addUncaughtExceptionCaptureCallback(() => true);", "captures uncaught"],
  "domain.js": [
    'import domain from "node:domain"; domain.create().on("error", () => {}).run(() => setTimeout(() => null.x));',
    "a domain",
  ],
  "simulation.js": [
    'import { simulate } from "goroutine-kit/testing"; try { await simulate(1, () => 1); } catch {}',
    "at simulation.js:1",
  ],
} as const;
