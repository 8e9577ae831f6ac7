// The verdicts on timers, streams, computations, threads and processes.

import { once } from "node:events";
import { folderWith } from "../../temporary-folder.ts";
import { type Any, builtin, calledBack, closedLater, type Row, rows } from "./table.ts";

const [crypto, stream, threads, util, vm, zlib] = "crypto stream worker_threads util vm zlib"
  .split(" ")
  .map(builtin);
const { subtle } = crypto;
const global: Any = globalThis;
const bytes = Buffer.alloc(16);

// biome-ignore format: a table
const timerRows = [
  ["web-globals/timers", "timers"].flatMap((owner) =>
    rows(owner, "setImmediate setInterval setTimeout", "virtual", (name) => new Promise((end) => (owner === "timers" ? builtin(owner) : global)[name](end, 30_000)))),
  rows("web-globals/timers", "queueMicrotask", "virtual", (name) => calledBack(global, name)),
  rows("process.Process", "nextTick", "virtual", (name) => calledBack(process, name)),
  rows("timers/promises", "setImmediate setTimeout", "virtual", (name) => builtin("timers/promises")[name](30_000)),
  rows("timers/promises", "setInterval", "virtual", () => builtin("timers/promises").setInterval(30_000).next()),
  rows("timers/promises.Scheduler", "wait yield", "virtual", (name) => builtin("timers/promises").scheduler[name](30_000)),
  rows("AbortSignal", "timeout", "virtual", () => once(AbortSignal.timeout(30_000), "abort")),
  rows("util", "aborted", "virtual", () => util.aborted(AbortSignal.timeout(30_000), global)),
  rows("util", "debounce", "RealIOError", () => util.debounce(() => {}, 1)()),
  rows("util", "throttle", "RealIOError", () => { const call = util.throttle(() => {}, 1, 200); return Promise.all([call(), call()]); }),
  rows("Atomics", "waitAsync", "RealIOError", () => Atomics.waitAsync(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1).value),
  rows("perf_hooks", "PerformanceObserver", "RealIOError", () => new Promise((end) => { new PerformanceObserver((_, observer) => end(observer.disconnect())).observe({ type: "mark" }); performance.mark("a"); })),
];

/** Returns a function that imports a new module through Node's own loader. */
function importer(): unknown {
  const options = { importModuleDynamically: vm.constants.USE_MAIN_CONTEXT_DEFAULT_LOADER };
  const url = JSON.stringify(builtin("url").pathToFileURL(`${folderWith({ "a.mjs": "" })}/a.mjs`));
  return vm.runInThisContext(`() => import(${url})`, options);
}

const readable = () => stream.Readable.from(["1"]);
const writable = () => new stream.PassThrough().resume();
const webReadable = (): Any =>
  new ReadableStream({
    type: "bytes",
    start: (to) => void [to.enqueue(new Uint8Array(1)), to.close()],
  });
const terminal = () =>
  builtin("readline").createInterface({ input: stream.Readable.from(["yes\n"]) });
const CURSOR: Record<string, number[]> = {
  clearLine: [0],
  clearScreenDown: [],
  cursorTo: [0, 0],
  moveCursor: [1, 1],
};

// biome-ignore format: a table
const streamRows = [
  rows("globalThis", "import", "virtual", (_, load) => load(), importer),
  rows("vitest", "import", { blindSpot: "`import()` through a test runner" }, (_, folder) => import(`${folder}/a.mjs`), () => folderWith({ "a.mjs": "" })),
  rows("assert", "rejects", "virtual", () => builtin("assert").rejects(Promise.reject(new Error()))),
  rows("assert", "doesNotReject", "virtual", () => builtin("assert").doesNotReject(Promise.resolve())),
  rows("events", "once", "virtual", () => once(readable(), "data")),
  rows("events", "on", "virtual", () => builtin("events").on(readable(), "data").next()),
  rows("stream.Readable", "every find forEach reduce some", "virtual", (name) => readable()[name](() => true)),
  rows("stream.Readable", "toArray", "virtual", () => readable().toArray()),
  rows("stream.Readable", "iterator", "virtual", () => readable().iterator().next()),
  rows("stream.Writable", "end write", "virtual", (name) => calledBack(writable(), name, "text")),
  rows("stream.WritableStream", "end write", "virtual", (name) => calledBack(writable(), name, "text")),
  rows("stream", "finished", "virtual", (name) => calledBack(stream, name, readable().resume())),
  rows("stream", "pipeline", "virtual", (name) => calledBack(stream, name, readable(), writable())),
  rows("stream/promises", "finished", "virtual", () => stream.promises.finished(readable().resume())),
  rows("stream/promises", "pipeline", "virtual", () => stream.promises.pipeline(readable(), writable())),
  rows("stream/consumers", "arrayBuffer blob buffer bytes json text", "virtual", (name) => builtin("stream/consumers")[name](readable())),
  rows("stream/web.ReadableStream", "cancel", "virtual", () => webReadable().cancel()),
  rows("stream/web.ReadableStream", "pipeTo", "virtual", () => webReadable().pipeTo(new WritableStream())),
  rows("stream/web.ReadableStreamBYOBReader", "read", "virtual", () => webReadable().getReader({ mode: "byob" }).read(new Uint8Array(1))),
  rows("stream/web.ReadableStreamDefaultReader", "read", "virtual", () => webReadable().getReader().read()),
  rows("stream/web.ReadableStreamGenericReader", "cancel", "virtual", () => webReadable().getReader().cancel()),
  rows("stream/web.WritableStream", "abort close", "virtual", (name) => (new WritableStream() as Any)[name]()),
  rows("stream/web.WritableStreamDefaultWriter", "abort close write", "virtual", (name) => (new WritableStream().getWriter() as Any)[name]()),
  rows("stream/web", "CompressionStream", "RealIOError", () => webReadable().pipeThrough(new CompressionStream("gzip")).getReader().read()),
  rows("Response", "arrayBuffer blob bytes json text", "virtual", (name) => (new Response("1") as Any)[name]()),
  rows("readline", Object.keys(CURSOR).join(" "), "virtual", (name) => calledBack(builtin("readline"), name, writable(), ...(CURSOR[name] ?? []))),
  rows("tty.WriteStream", Object.keys(CURSOR).join(" "), "virtual", (name) => new Promise((end) => builtin("tty").WriteStream.prototype[name].call(writable(), ...(CURSOR[name] ?? []), end))),
  rows("readline.Interface", "question", "virtual", (name) => calledBack(terminal(), name, "?")),
  rows("readline/promises.Interface", "question", "virtual", () => builtin("readline/promises").createInterface({ input: stream.Readable.from(["yes\n"]) }).question("?")),
  rows("readline/promises.Readline", "commit", "virtual", () => new (builtin("readline/promises").Readline)(writable()).clearLine(0).commit()),
];

const rsa = crypto.generateKeyPairSync("rsa", { modulusLength: 1024 });
const x25519 = crypto.generateKeyPairSync("x25519");
const ARGON2 = { message: bytes, nonce: bytes, parallelism: 1, tagLength: 4, memory: 8, passes: 1 };
const CRYPTO: Record<string, unknown[]> = {
  argon2: ["argon2id", ARGON2],
  checkPrime: [7n],
  decapsulate: [rsa.privateKey, bytes],
  diffieHellman: [x25519],
  encapsulate: [rsa.publicKey],
  generateKey: ["aes", { length: 128 }],
  generateKeyPair: ["ed25519"],
  generatePrime: [16],
  hkdf: ["sha256", bytes, bytes, bytes, 1],
  pbkdf2: [bytes, bytes, 1, 1, "sha256"],
  pseudoRandomBytes: [1],
  randomBytes: [1],
  randomFill: [Buffer.alloc(1)],
  randomInt: [2],
  scrypt: [bytes, bytes, 1, { N: 2 }],
  sign: ["sha256", bytes, rsa.privateKey],
  verify: ["sha256", bytes, rsa.publicKey, bytes],
};

const GCM = { name: "AES-GCM", iv: bytes, length: 128 };
const KEM = "ML-KEM-768";
const PBKDF2 = { name: "PBKDF2", hash: "SHA-256", salt: bytes, iterations: 1 };
const aes = await subtle.generateKey(GCM, true, ["encrypt", "decrypt", "wrapKey", "unwrapKey"]);
const hmac = await subtle.generateKey({ name: "HMAC", hash: "SHA-256" }, true, ["sign", "verify"]);
const password = await subtle.importKey("raw", bytes, "PBKDF2", false, ["deriveBits", "deriveKey"]);
const kem = await subtle.generateKey(KEM, true, [
  "encapsulateBits",
  "encapsulateKey",
  "decapsulateBits",
  "decapsulateKey",
]);
const { ciphertext } = await subtle.encapsulateBits(KEM, kem.publicKey);
const NEW_KEY = [GCM, true, ["encrypt"]];
const SUBTLE: Record<string, unknown[]> = {
  decapsulateBits: [KEM, kem.privateKey, ciphertext],
  decapsulateKey: [KEM, kem.privateKey, ciphertext, ...NEW_KEY],
  decrypt: [GCM, aes, bytes],
  deriveBits: [PBKDF2, password, 8],
  deriveKey: [PBKDF2, password, ...NEW_KEY],
  digest: ["SHA-256", bytes],
  encapsulateBits: [KEM, kem.publicKey],
  encapsulateKey: [KEM, kem.publicKey, ...NEW_KEY],
  encrypt: [GCM, aes, bytes],
  generateKey: NEW_KEY,
  sign: ["HMAC", hmac, bytes],
  unwrapKey: ["raw", bytes, aes, GCM, ...NEW_KEY],
  verify: ["HMAC", hmac, bytes, bytes],
  wrapKey: ["raw", aes, aes, GCM],
};
const WASM = new Uint8Array([0, 97, 115, 109, 1, 0, 0, 0]);
const wasmResponse = () => new Response(WASM, { headers: { "content-type": "application/wasm" } });
const ZLIB =
  "brotliCompress brotliDecompress deflate deflateRaw gunzip gzip inflate inflateRaw unzip zstdCompress zstdDecompress";

// biome-ignore format: a table
const computationRows = [
  rows("crypto", Object.keys(CRYPTO).join(" "), "RealIOError", (name) => calledBack(crypto, name, ...(CRYPTO[name] ?? []))),
  rows("crypto.SubtleCrypto", Object.keys(SUBTLE).join(" "), "RealIOError", (name) => subtle[name](...(SUBTLE[name] ?? []))),
  rows("crypto.SubtleCrypto", "exportKey", "virtual", () => subtle.exportKey("raw", aes)),
  rows("crypto.SubtleCrypto", "importKey", "virtual", () => subtle.importKey("raw", bytes, ...NEW_KEY)),
  rows("crypto.SubtleCrypto", "getPublicKey", "virtual", () => subtle.getPublicKey(kem.privateKey, [])),
  rows("zlib", ZLIB, "RealIOError", (name) => calledBack(zlib, name, bytes)),
  rows("zlib.Zlib", "close", "virtual", (name) => calledBack(zlib.createGzip(), name)),
  rows("zlib.Zlib", "flush", "RealIOError", (name) => calledBack(zlib.createGzip(), name)),
  rows("zlib.ZlibParams", "params", "RealIOError", (name) => calledBack(zlib.createGzip(), name, 1, 0)),
  rows("WebAssembly", "compile instantiate", "RealIOError", (name) => global.WebAssembly[name](WASM)),
  rows("WebAssembly", "compileStreaming instantiateStreaming", "virtual", (name) => global.WebAssembly[name](wasmResponse())),
  rows("vm", "measureMemory", "RealIOError", () => vm.measureMemory()),
  rows("inspector.Session", "post", "virtual", (name) => { const session = closedLater(new (builtin("inspector").Session)(), "disconnect"); session.connect(); return calledBack(session, name, "Runtime.evaluate", { expression: "1" }); }),
];

async function worker(): Promise<Any> {
  const source = `process.on("workerMessage", () => {}); setInterval(() => {}, 1000); require("node:worker_threads").parentPort.postMessage(1)`;
  const started = closedLater(
    new threads.Worker(source, { eval: true, execArgv: [] }),
    "terminate",
  );
  await once(started, "message");
  return started;
}

const processes = builtin("child_process");
const ECHO = ["-e", `process.on("message", (text) => process.send(text))`];
const child = () =>
  closedLater(
    processes.spawn(process.execPath, ECHO, { stdio: ["ignore", "ignore", "ignore", "ipc"] }),
    "kill",
  );
const IPC = { blindSpot: "the reply to `send` on an IPC channel" };
const replyOf = (on: Any) => on.send("text") && once(on, "message");
const VERSION = [process.execPath, ["-v"]];

// biome-ignore format: a table
const threadRows = [
  rows("worker_threads", "Worker", "RealIOError", worker),
  rows("worker_threads.Worker", "cpuUsage getHeapSnapshot getHeapStatistics startCpuProfile startHeapProfile terminate", "RealIOError", (name, on) => on[name](), worker),
  rows("worker_threads.Worker", "postMessage", "RealIOError", (name, on) => { on[name](1); return once(on, "message"); }, worker),
  rows("v8.CPUProfileHandle", "stop", "RealIOError", (_, on) => on.stop(), async () => (await worker()).startCpuProfile()),
  rows("v8.HeapProfileHandle", "stop", "RealIOError", (_, on) => on.stop(), async () => (await worker()).startHeapProfile()),
  rows("worker_threads", "postMessageToThread", "RealIOError", (name, on) => threads[name](on.threadId, 1), worker),
  rows("worker_threads", "MessageChannel", "RealIOError", () => { const { port1, port2 } = new MessageChannel(); port2.postMessage(1); return once(closedLater(port1), "message"); }),
  rows("worker_threads", "BroadcastChannel", "RealIOError", () => { const [a, b]: Any[] = [1, 2].map(() => closedLater(new BroadcastChannel("a"))); a.postMessage(1); return once(b, "message"); }),
  rows("worker_threads.LockManager", "query", "virtual", () => threads.locks.query()),
  rows("worker_threads.LockManager", "request", "virtual", () => Promise.all([1, 2].map(() => threads.locks.request("a", async () => {})))),
  rows("child_process", "exec", "RealIOError", (name) => calledBack(processes, name, "exit")),
  rows("child_process", "execFile", "RealIOError", (name) => calledBack(processes, name, ...VERSION)),
  rows("child_process", "spawn", "RealIOError", () => once(processes.spawn(...VERSION), "exit")),
  rows("child_process", "fork", "RealIOError", () => once(processes.fork("unused", { execArgv: ["-v"], silent: true }), "exit")),
  rows("child_process.ChildProcess", "kill", "RealIOError", (_, on) => on.kill() && once(on, "exit"), child),
  rows("child_process.ChildProcess", "send", IPC, (_, on) => replyOf(on), child),
  rows("cluster.Worker", "send", IPC, (_, on) => replyOf(new (builtin("cluster").Worker)({ process: on })), child),
  rows("cluster.Cluster", "disconnect", "virtual", (name) => calledBack(builtin("cluster"), name)),
];

export const otherRows: Row[] = [timerRows, streamRows, computationRows, threadRows].flat(2);
