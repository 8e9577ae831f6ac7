// `stacks()` and SIGQUIT in a running program. Each program has its own process, so that it sees only its own goroutines.

import { describe, expect, it } from "vitest";
import { stacks } from "../../src/index.ts";
import { simulate } from "../../src/testing/index.ts";
import { hasSignals, runModule } from "../conformance/process.ts";

const IMPORTS = `import * as kit from "goroutine-kit";
  import * as gen from "goroutine-kit/gen";
  import { setImmediate as turn } from "node:timers/promises";
  const { chan, go, main, recv, select, stacks } = kit;`;
const slow = { tags: "slow-platform" };

/** Runs a program. In its output, each frame is replaced by the comment on its source line. */
async function run(program: string, flags: readonly string[] = [], expectedStatus = 0) {
  const source = `${IMPORTS}\n${program}`;
  const { status, stdout, stderr } = await runModule(source, { flags });
  expect(status, stderr).toBe(expectedStatus);
  const comments = source.split("\n").map((line) => line.split("// ")[1]);
  return (stdout + stderr).replace(/ +at .*\[eval1\]:(\d+).*/g, (_, n) => `@${comments[n - 1]}`);
}

const HANGS = `
  const jobs = chan();
  async function take() { await 0; await jobs.recv(); } // take
  go(async function worker() { await take(); }); // worker
  go(function* stepper() { yield* gen.recv(jobs); }); // stepper
`;
const LOCATED = `goroutine 1 [chan receive]: worker\n@take\n@worker\n
goroutine 2 [chan receive]: stepper\n@stepper\n\n`;
const withoutObjects = (report: string) => report.replace(/ on .*\]/g, "]");

describe("stacks", () => {
  it("shows each goroutine's operation and lines, repeatedly, and leaves dump alone", async () => {
    const output = await run(`${HANGS}
      console.log(await stacks());
      console.log(await stacks());
      console.log(kit.dump().split("\\n")[0]);`);
    const report = `${LOCATED}(set GOROUTINE_KIT_TRACE=1, or call trace(), to see where each was started)\n`;
    expect(withoutObjects(output)).toBe(
      `${report}${report}goroutine 1 [awake or awaiting]: worker\n`,
    );
  });

  it("follows a wait that is awaited somewhere else later", slow, async () => {
    const output = await run(`
      const [reply, gate] = [chan().recv(), chan()];
      go(async function client() {
        await gate.recv(); // gate
        await reply; // reply
      });
      await stacks();
      gate.close();
      console.log(await stacks());`);
    expect(output).toMatch(/^goroutine 1 .*: client\n@reply\n\n\(set/);
  });

  it("locates a generator behind a wrapper that drives it by hand", slow, async () => {
    const output = await run(`
      function* inner() { yield* gen.recv(chan()); } // inner
      go(function* wrapper() { for (const step of inner()) yield step; }); // wrapper
      console.log(await stacks());`);
    expect(output).toContain("@inner\n@wrapper");
  });

  it("counts goroutines whose own names appear in their frames", slow, async () => {
    const output = await run(`
      const jobs = chan();
      for (let i = 0; i < 5; i++) go(kit.named("conn" + i, async () => { await jobs.recv(); }));
      console.log(await stacks());`);
    expect(output).toContain("5 goroutines like this");
  });

  it("offers tracing for a wait whose frames all belong to the library", slow, async () => {
    const output = await run(`
      const permits = new kit.Semaphore(1);
      await permits.acquire();
      go(() => kit.withLock(permits, () => {}));
      console.log(await stacks());`);
    expect(output).toContain("and perhaps where it waits)");
  });

  it("counts identical stacks, whatever their channels and names", slow, async () => {
    const output = await run(`
      const reachable = (globalThis.reachable = []);
      async function take() { await 0; reachable.push(chan()); await reachable.at(-1).recv(); } // take
      for (let i = 1; i <= 10_000; i++) go(kit.named("w" + i, () => take()));
      go(async function other() { await reachable[0].recv(); }); // other
      go(async function fan() { await Promise.all(Array.from({ length: 500 }, take)); }); // fan
      for (let i = 0; i < 700; i++) take();
      const started = chan();
      go(() => started.close());
      await started.recv();
      console.log(await stacks());`);
    const [workers, ...others] = withoutObjects(output).split("\n\n");
    expect(workers).toMatch(/\n@take\n10000 goroutines like this: 1.*, 5 \(w5\), \.\.\.$/);
    expect(others.slice(0, -1)).toEqual([
      "goroutine 10001 [chan receive]: other\n@other",
      "goroutine 10002 [500 x chan receive]: fan\n@take\n@fan",
      "waits of the async goroutines above, or of callbacks:\n\t[700 x chan receive]\n\t@take",
    ]);
  });

  it("changes neither the results of waits nor the microtask in which they end", slow, async () => {
    const output = await run(`
      for (const inspect of [() => {}, stacks]) {
        const [log, ch, [ctx, cancel]] = [[], chan(), kit.withCancel(kit.background())];
        go(async () => log.push(await ch.recv()));
        go(async () => log.push((await select([recv(ch)], ctx)).value));
        go(function* () { log.push(yield* gen.recv(ch, ctx)); });
        go(() => ch.recv(ctx).catch(() => log.push("cancelled")));
        await turn();
        await inspect();
        await turn();
        for (const value of "abc") ch.trySend(value);
        cancel();
        for (let tick = 0; tick < 5; tick++) log.push(await tick);
        console.log(log.join());
      }`);
    const [plain, probed] = output.split("\n");
    expect(plain).toMatch(/a,b,c,.*cancelled/);
    expect(probed).toBe(plain);
  });

  it("loses and duplicates no value in a busy program", slow, async () => {
    const output = await run(`
      const [a, b, seen] = [chan(), chan(), []];
      go(async () => { for (let i = 0; i < 500; i++) { await a.send(i); if (i % 3) await turn(); } });
      go(function* () { for (;;) yield* gen.send(b, yield* gen.recv(a)); });
      go(async () => { for (;;) if (seen.push((await select([recv(b)])).value) % 7 < 5) await turn(); });
      while (seen.length < 500) await Promise.all([stacks(), stacks(), turn()]);
      console.log(seen.every((value, i) => value === i));`);
    expect(output).toBe("true\n");
  });

  it("keeps under 1 MB after 1,000 calls", slow, async () => {
    const program = `
      for (let i = 0; i < 10; i++) { ${HANGS} }
      const heap = async () => { await turn(); gc(); return process.memoryUsage().heapUsed; };
      const before = await heap();
      for (let i = 0; i < 1000; i++) await stacks();
      console.log(String((await heap()) - before));`;
    expect(Number.parseInt(await run(program, ["--expose-gc"]), 10)).toBeLessThan(1_000_000);
  });

  it(
    "keeps the hidden class of a generator goroutine, on which its speed depends",
    slow,
    async () => {
      const program = `
      const seen = [];
      function* waiter() {
        seen.push(gen.send(chan(1), 0)[Symbol.iterator]());
        yield* gen.recv(chan());
      }
      go(waiter);
      await stacks();
      go(waiter);
      await turn();
      console.log(seen[0].name, String(%HaveSameMap(seen[0], seen[1])));`;
      expect(await run(program, ["--allow-natives-syntax"])).toBe("waiter true\n");
    },
  );

  it.for([
    ["async stacks are turned off", "", "--no-async-stack-traces"],
    ["stacks are not strings", "Error.prepareStackTrace = (_, frames) => frames;"],
    ["stacks cannot be captured", "delete Error.captureStackTrace;"],
  ])("reports without lines if %s", slow, async ([, code, ...flags]) => {
    const output = await run(`${HANGS} ${code} console.log(await stacks());`, flags);
    expect(output).toMatch(
      /: worker\n\n.*: stepper\n\n.*\n\t\[chan receive.*\n\n.*where it waits\)/,
    );
  });

  it("reports in a simulation", async () => {
    let report = "";
    await simulate(1, async () => {
      report = await stacks();
    });
    expect(report).toMatch(/^goroutine 1 .*: main\n/);
  });
});

describe.runIf(hasSignals)("SIGQUIT", () => {
  const QUITS = `${HANGS}
    main(async () => { process.kill(process.pid, "SIGQUIT"); await kit.sleep(1e6); });`;

  it("prints the same lines", slow, async () => {
    expect(withoutObjects(await run(QUITS, [], 2))).toContain(`SIGQUIT: quit\n\n${LOCATED}`);
  });

  it("prints one report if the program's own listener exits", slow, async () => {
    const output = await run(`${QUITS} process.on("SIGQUIT", () => process.exit(7));`, [], 7);
    expect(output.match(/SIGQUIT: quit|: worker/g)).toEqual(["SIGQUIT: quit", ": worker"]);
  });
});
