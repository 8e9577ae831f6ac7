// Programs that use what a browser lacks, or that block, fail or import wrongly, by what the playground must say of each.

const HEADER = `import { after, background, chan, contextFromSignal, errgroup, go, Goexit, Gosched, main, Mutex, now, NumGoroutine, recv, select, since, sleep, WaitGroup, withTimeout } from "goroutine-kit";
const { log } = console;
`;
const THREADS = `import { currentThread, enumerate, Event, main, mainThread, sleep, SystemExit, Thread, ThreadPoolExecutor } from "goroutine-kit/threading";
const { log } = console;
`;

/** A program that has no imports gets those of goroutine-kit, or of goroutine-kit/threading after "threads:". */
export function sourceOf(trial: string): string {
  if (trial.startsWith("threads:")) return THREADS + trial.slice("threads:".length);
  return trial.startsWith("import ") ? trial : HEADER + trial;
}

const SLOW = `const c = chan<string>(); go(async () => { await sleep(200); await c.send("slow"); });`;
const TIMEOUT = "log((await select({ v: recv(c), timeout: recv(AbortSignal.timeout(20)) })).case);";
const BLOCKS =
  "async function one() {\nawait chan().recv(); }\nasync function two() {\nawait chan().send(1); }\n";

export const TRIALS: Readonly<Record<string, readonly string[]>> = {
  "what Node prints": [
    `main(async () => { ${SLOW} ${TIMEOUT} });`,
    `main(async () => { const c = chan(); ${TIMEOUT} });`,
    "main(() => sleep(500, AbortSignal.timeout(20)).catch((e) => log(e.name, e.message)));",
    "main(() => chan().recv(AbortSignal.any([AbortSignal.timeout(20)])).catch((e) => log(e.name)));",
    "main(async () => { await contextFromSignal(AbortSignal.timeout(20)).done().recv(); log(1); });",
    "AbortSignal.timeout(50).onabort = () => log('late'); log('end');",
    "const c = new AbortController(); c.abort(); log(c.signal.reason.message, AbortSignal.abort().reason.message);",
    "go(() => log('go')); main(() => log('main')); Promise.resolve().then(() => log('then')); log('top');",
    "Promise.resolve().then(() => log('then')); main(() => log('main')); go(() => log('go'));",
    "log(NumGoroutine()); await sleep(1); main(() => log(NumGoroutine()));",
    "const c = chan(); main(async () => log(await c.recv())); await c.send(1);",
    "go(() => chan().recv()); log(1); log(); log(2);",
    "if (import.meta.main) main(() => log('main'));",
    "export const a = 1; export default function f() { return a; } export {}; log(f());",
    "log([1, 'a'], { a: { b: null }, 'c-d': -0 }, new Map([[1, new Set([2n])]]), chan(2), new Mutex());",
    "const start = now(); await sleep(50); log(since(start) >= 50);",
    "log(typeof [].values().join, typeof Math.sumPrecise, typeof Iterator.zip);",
    "try { chan().sned(1); } catch (error) { log(error.message); }",
    `import * as kit from "goroutine-kit"; run(() => console.log(typeof kit.sleep)); import { main as run, type Chan } from "goroutine-kit";`,
    "threads: await sleep(1); main(() => log(currentThread().name, enumerate().length));",
    "threads: main(() => { log('main'); new Thread({ target: () => mainThread().join().then(() => log('after')) }).start(); }); log('top');",
    "threads: main(() => { log(1); throw new SystemExit(0); });",
    "let sum = 0; for (let i = 0; i < 1e6; i++) sum += Math.floor(i / 7); log(sum);",
    "main(async () => { const p = Promise.reject(new Error('x')); await Gosched(); await p.catch(() => log('handled')); });",
    "main(async () => { const p = Promise.reject(new Error('x')); await sleep(0); await p.catch(() => log('handled')); });",
    "main(() => log('main')); await chan().recv();",
    "main(() => log('main')); await sleep(30); log('top');",
    "go(async () => { for (let i = 0; i < 5; i++) { log(i); await Gosched(); } }); main(async () => { await Gosched(); });",
    "log(this);",
    "console.error('e'); console.warn('w'); log('%s and %d', 'a', 2, [3]); console.table([1, 2]); console.group('g'); log({ a: 1 });",
    "threads: main(() => { new Thread({ target: async () => { await sleep(20); log(await new ThreadPoolExecutor().submit(() => 1).result()); } }).start(); });",
    "threads: new Thread({ target: () => new Event().wait() }).start(); log(1);",
    "threads: new Thread({ daemon: true, target: () => sleep(20).then(() => log(2)) }).start(); log(1);",
  ],
  "how it fails in Node": [
    "await sleep(1);\nmain(async () => {\nawait chan().recv(); });",
    `${BLOCKS}main(async () => { one();\nawait chan().recv(); });`,
    `${BLOCKS}main(() => Promise.all([one(), two()]));`,
    "log(1); await chan().recv();",
    "await new Promise(() => {});",
    `const c = chan(); ${TIMEOUT}`,
    "main(() => new Promise((resolve) => { AbortSignal.timeout(20).onabort = resolve; }));",
    "main(() => Goexit());",
    "main(() => { using _ = { [Symbol.dispose]() { throw new Error('disposal'); } }; throw new Error('body'); });",
    "main(async () => { const c = chan(); c.close(); await c.send(1); });",
    "main(async () => { const group = new WaitGroup(); group.go(() => { throw new Error('a'); }); await group.wait(); });",
    "main(async () => { Promise.reject(new Error('lost')); await sleep(50); log('done'); });",
    "new errgroup.Group().go(() => { throw new Error('unread'); }); log(1);",
    "main(() => { new errgroup.Group().go(() => { throw new Error('unread'); }); return sleep(20); });",
    "main(1);",
    "main(async function* () {});",
    "sleep = 1;",
    `import * as kit from "goroutine-kit"; console.log(1); kit.slep(1);`,
    "threads: await sleep(1); main(async () => { await new Event().wait(); });",
    "threads: main(() => { new Thread({ target: () => sleep(20).then(() => log('late')) }).start(); throw new Error('early'); });",
    "main(async () => { Promise.reject(new Error('x')); await Gosched(); log('on'); });",
    "go(() => log('go')); Promise.resolve().then(() => log('then')); throw new Error('top');",
    "main(() => { log('main'); }); throw new Error('top');",
    "go(() => { throw new Error('a'); }); go(async () => { await null; log('b'); await Gosched(); log('c'); });",
    "class Mine extends Error {} main(() => { throw new Mine('two\\nlines'); });",
    "main(async () => { const m = new Mutex(); await m.lock(); await m.lock(); });",
    "main(async () => { await sleep(Infinity); });",
    "main(function* () { yield chan().recv(); });",
    "threads: main(async () => { const pool = new ThreadPoolExecutor(); pool.submit(() => { throw new Error('unread'); }); await sleep(20); });",
    "threads: main(() => { new Thread({ target: async () => { await new Event().wait(); } }).start(); });",
  ],
  "possible in Node": [
    "log(Math.random() < 0.9999);",
    "for (const n of [1, 2]) go(async () => { await sleep(10); log(n); });",
    "go(async () => { for (let i = 0; i < 10; i++) await sleep(5); log('many'); }); await sleep(60); log('one');",
    "main(async () => { go(async () => { await sleep(11); log('late'); }); await sleep(10); });",
  ],
  "Node may print something else": [
    "setTimeout(() => log(1), 5);",
    "try { setInterval(() => {}, 5).unref(); } catch { log('caught'); }",
    "globalThis.setTimeout(() => log(1), 5);",
    "log(typeof process, typeof self);",
    "log(typeof Buffer);",
    "log(Temporal.Now.instant().epochMilliseconds > 0);",
    "log(new Intl.DateTimeFormat('en').format());",
    "await crypto.subtle.digest('SHA-256', new Uint8Array(1)); log(1);",
    "log(await new Response('a').text());",
    "const { port1, port2 } = new MessageChannel(); port1.onmessage = () => { log(1); port1.close(); }; port2.postMessage(0);",
    "log(new Date().getFullYear());",
    "log(await after(5).recv());",
    "log(withTimeout(background(), 5)[0].deadline());",
    "const start = performance.now(); await sleep(5); log(performance.now() - start);",
    "console.time(); console.timeEnd();",
    "log(performance.mark?.name);",
    "const start = Date.now(); let n = 0; for (let i = 0; i < 5e7; i++) n ^= i; log(Date.now() - start > 10);",
    "log(import.meta.url);",
    "await import('goroutine-kit').then(() => log(1), () => log(2));",
    "main(() => log(1)); main(() => log(2));",
    "log(new Error('a'));",
    "log(new Error('a').stack);",
    "log(Array.from({ length: 30 }, (_, i) => i));",
    "enum Colour { Red } log(Colour.Red);",
    "class A { constructor(readonly a: number) {} } log(new A(1).a);",
    "namespace Unused { export const a = 1; }",
    "log(<number>1);",
    "log(1); return;",
    "throw { code: 1 };",
    "main(() => log(1), () => log(2));",
    "cuont++;",
    `import { dump } from "goroutine-kit"; console.log(dump());`,
    "threads: main(() => { const thread = new Thread({ target() {} }); thread.start(); log(thread.ident); });",
  ],
  "does not provide an export named": [
    `import { slep } from "goroutine-kit"; console.log(1); slep(1);`,
    `import { Chan, chan } from "goroutine-kit"; const c: Chan<number> = chan();`,
    `import kit from "goroutine-kit"; kit.chan();`,
    `import { Thread } from "goroutine-kit";`,
  ],
  "has already been declared": ["const sleep = 1;"],
  "no module": [`import "node:fs";`, `import { chan } from "goroutine-kit/chan";`],
};
