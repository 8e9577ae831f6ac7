// An error that nobody looked at is printed and sets the exit status, but never ends a running process. The cancellation of
// work that was given up goes to the observers. test/csp/sync/error-rule.test.ts has the whole rule.
// @module-tag slow-platform

import { describe, expect, it } from "vitest";
import { runProgram } from "../../conformance/process.ts";

const SET_UP = `
  import { EventEmitter } from "node:events";
  import { fromAsyncIterable, fromEmitter } from "goroutine-kit/events";
  import { observe } from "goroutine-kit/observe";
  import { map } from "goroutine-kit/pipeline";
  import { fromReadableStream } from "goroutine-kit/streams";
  const error = () => new Error("un" + "plugged");
  const failAtEnd = (ctx) => ctx.done().recv().then(() => { throw Object.assign(error(), { code: "ERR_STREAM_DESTROYED" }); });
  observe({ suppressed: ({ message }) => console.log("suppressed:", message) });`;
const COLLECT = `
  for (let n = 0; n < 4; n++) { await kit.sleep(1); gc(); }
  await kit.sleep(1);
  console.error("alive");
  process.exitCode = 0;`;

const run = (program: string) => runProgram(`${SET_UP}\n${program}`, { flags: ["--expose-gc"] });

describe.each([
  ["an iterable", "fromAsyncIterable((async function* () { throw error(); })())"],
  ["a stream", "fromReadableStream(new ReadableStream({ pull() { throw error(); } }))"],
  [
    "an emitter",
    `((from) => { const source = fromEmitter(from, "data", { capacity: 1, overflow: "fail" });
      from.emit("error", error()); return source; })(new EventEmitter())`,
  ],
])("the error of a source of %s", { tags: "slow-platform" }, (_name, source) => {
  it("is printed when the source is collected, and the process runs on", async () => {
    const { status, stderr } = await run(`(() => { ${source}; })(); ${COLLECT}`);
    expect([status, stderr]).toEqual([1, expect.stringMatching(/unplugged.*alive\n$/s)]);
  });

  it("is printed at the exit", async () => {
    const { status, stderr } = await run(`globalThis.kept = ${source};`);
    expect([status, stderr]).toEqual([1, expect.stringContaining("unplugged")]);
  });

  it("goes to the observers if the source is stopped", async () => {
    const ended = await run(`
      await (async (source) => { await kit.sleep(1); source.stop(); source.stop(); })(${source}); ${COLLECT}`);
    expect(ended).toEqual({ status: 0, stdout: "suppressed: unplugged\n", stderr: "alive\n" });
  });
});

it.each([
  [
    "an errgroup",
    `const [group, ctx] = kit.errgroup.withContext(kit.background());
    await group.go(() => failAtEnd(ctx));
    await group.go(() => kit.sleep(Infinity, ctx));
    await group[Symbol.asyncDispose]();`,
  ],
  [
    "a map",
    `const stream = map([0, 1], (n, ctx) => n && failAtEnd(ctx), { limit: 2 });
    await stream.recv();
    await kit.sleep(1);
    await stream[Symbol.asyncDispose]();`,
  ],
  [
    "a source",
    `const [ctx, cancel] = kit.withCancel(kit.background());
    fromAsyncIterable((async function* () { await failAtEnd(ctx); })(), { ...ctx });
    await kit.sleep(1);
    cancel();`,
  ],
])(
  "the cancellation that %s throws goes to the observers alone",
  { tags: "slow-platform" },
  async (_name, block) => {
    const ended = await run(`await (async () => { ${block} })(); ${COLLECT}`);
    expect(ended).toEqual({ status: 0, stdout: "suppressed: unplugged\n", stderr: "alive\n" });
  },
);

it("a cancellation that escapes a goroutine is a panic that says what to write", async () => {
  const { status, stderr } = await run(`
    const [ctx] = kit.withTimeout(kit.background(), 1);
    kit.go(() => kit.sleep(60_000, ctx).catch((cause) => { throw new Error("poll", { cause }); }));`);
  expect([status, stderr]).toEqual([1, expect.stringMatching(/panic: .*errgroup.*errorIs/s)]);
});

it.each([
  ["takes no callback", "(text) => write(text)"],
  ["drops its callback", "(...args) => write(args[0])"],
])(
  "main ends, with all its output, behind a logger that %s",
  { tags: "slow-platform" },
  async (_name, wrapper) => {
    const { status, stdout } = await run(`
    const write = process.stdout.write.bind(process.stdout);
    process.stdout.write = ${wrapper};
    kit.main(() => { setInterval(() => {}, 1000); console.log("x".repeat(2_000_000)); });`);
    expect([status, stdout.length]).toEqual([0, 2_000_001]);
  },
);

describe("the error of a socket whose source is read to its end", { tags: "slow-platform" }, () => {
  const EMITTER = 'fromEmitter(stream, "data", { capacity: 1, overflow: "fail" })';
  const read = (prepare: string, source: string) =>
    run(`
      import { Socket } from "node:net";
      import { PassThrough, pipeline } from "node:stream";
      let stream = new Socket({ signal: new AbortController().signal });
      new PassThrough().pipe(stream);
      ${prepare};
      const source = ${source};
      setImmediate(() => stream.destroy(error()));
      for await (const _ of source.channel);
      source.stop();`);

  describe.each([EMITTER, "fromAsyncIterable(stream)"])("by %s", (source) => {
    it.each(["on", "once"])(
      "is handled by a listener that the program adds with %s",
      async (add) => {
        const ended = await read(
          `stream.${add}("error", ({ message }) => console.log(message))`,
          source,
        );
        expect(ended).toEqual({ status: 0, stdout: "unplugged\n", stderr: "" });
      },
    );

    it("is not handled by a library's listener on the body that it hands out", async () => {
      const { status, stderr } = await read(
        "stream = pipeline(stream, new PassThrough(), () => {})",
        source,
      );
      expect([status, stderr]).toEqual([1, expect.stringContaining("unplugged")]);
    });

    it("is not handled by the listeners of Node, nor by another source", async () => {
      const { status, stderr } = await read(`${EMITTER}.done.catch(() => {})`, source);
      expect([status, stderr]).toEqual([1, expect.stringContaining("unplugged")]);
    });
  });
});

it("a source takes the error of an emitter whose `listeners` is a field", async () => {
  const ended = await run(`
    const link = { listeners: new Map(), on(name, f) { this.listeners.set(name, f); }, off() {} };
    const { done } = fromEmitter(link, "data", { capacity: 1, overflow: "fail" });
    link.listeners.get("error")(error());
    await done.catch(({ message }) => console.log(message));`);
  expect(ended).toEqual({ status: 0, stdout: "unplugged\n", stderr: "" });
});

it("a source adds one listener for errors to its emitter, and none to an iterable", async () => {
  const ended = await run(`
    const [emitter, iterable] = [new EventEmitter(), new EventEmitter()];
    iterable[Symbol.asyncIterator] = async function* () {};
    fromEmitter(emitter, "data", { capacity: 1, overflow: "fail" });
    fromAsyncIterable(iterable);
    console.log(emitter.listenerCount("error"), iterable.listenerCount("error"));`);
  expect(ended).toEqual({ status: 0, stdout: "1 0\n", stderr: "" });
});

it('a source that lasts until "error" fails with that error', async () => {
  const ended = await run(`
    const emitter = new EventEmitter();
    const { done } = fromEmitter(emitter, "data", { capacity: 1, overflow: "fail", until: "error" });
    emitter.emit("error", error());
    await done.catch(({ message }) => console.log(message));`);
  expect(ended).toEqual({ status: 0, stdout: "unplugged\n", stderr: "" });
});

it('the error of a source that lasts until "error" is printed if nobody awaits it', async () => {
  const { status, stderr } = await run(`
    const emitter = new EventEmitter();
    globalThis.kept = fromEmitter(emitter, "data", { capacity: 1, overflow: "fail", until: "error" });
    emitter.emit("error", error());`);
  expect([status, stderr]).toEqual([1, expect.stringContaining("unplugged")]);
});
