// The report of a failed exploration: a shrunk schedule, its steps with files and lines, and a line that replays it.

import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { transformSync } from "esbuild";
import { describe, expect, it, onTestFinished } from "vitest";
import { chan, Gosched, go, Mutex, sleep, WaitGroup } from "../../src/index.ts";
import {
  type ExploreError,
  explore,
  exploreAll,
  OptionError,
  simulate,
} from "../../src/testing/index.ts";
import { root, sourceFiles } from "../repository/sources.ts";

const failureOf = (exploration: Promise<unknown>) =>
  exploration.then(
    () => expect.unreachable("it should have failed"),
    (error: ExploreError) => error,
  );

/** The source lines of this file that `message` names. */
function linesIn(message: string): string {
  const source = readFileSync(import.meta.filename, "utf8").split("\n");
  return [...message.matchAll(/explain\.test\.ts:(\d+)/g)]
    .map(([, n]) => source[Number(n) - 1])
    .join("\n");
}

const noisyBank = (query: () => Promise<void>) =>
  async function bank() {
    let balance = 100;
    const all = new WaitGroup();
    async function withdraw() {
      if (balance < 80) return;
      await query();
      balance -= 80;
    }
    all.go(withdraw);
    all.go(withdraw);
    for (let n = 0; n < 4; n++) {
      all.go(async () => {
        for (let i = 0; i < 5; i++) await Gosched();
      });
    }
    await all.wait();
    if (balance < 0) throw new Error("overdrawn");
  };

it.each([
  ["an operation", Gosched, "await query();"],
  ["a plain await", async () => {}, "all.go(withdraw);"],
])("shrinks a race at %s to a switch or two, which replay it", async (_, query, line) => {
  const bank = noisyBank(query);
  const { seed, switches, message } = await failureOf(explore(300, bank, { leaks: "abandon" }));
  expect(switches?.split(" ").length).toBeLessThanOrEqual(2);
  expect(message).toContain(
    `await simulate(${seed}, bank, { leaks: "abandon", switches: "${switches}" });`,
  );
  expect(linesIn(message)).toContain(line);
  await expect(simulate(seed, bank, { switches })).rejects.toThrow("overdrawn");
  await expect(simulate(seed, bank, { switches: "" })).resolves.toBeUndefined();
});

it("names the line that set each timer", async () => {
  async function program() {
    await sleep(3);
    await new Promise((resolve) => setTimeout(resolve, 4));
    throw new Error("late");
  }
  for (const start of [
    () => explore(1, program),
    () => explore([2e10], program),
    () => exploreAll(program),
  ]) {
    const fired = (await failureOf(start())).message.match(/fires, set at \S.*?:\d+/g) ?? [];
    expect(linesIn(fired.join())).toMatch(/sleep\(3\).*setTimeout\(resolve, 4\)/s);
  }
});

it("rejects damaged switches", async () => {
  await expect(simulate(0, () => {}, { switches: "2.1>" })).rejects.toThrow(OptionError);
});

it("tells the user's files from its own under a path with spaces and parentheses", () => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "my (é) @app ")));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const { path, text } of sourceFiles(join(root, "src"), ["runtime", "testing"])) {
    const to = join(folder, "kit (1)", path.replace(/ts$/, "js"));
    const { code } = transformSync(text.replaceAll('.ts"', '.js"'), {
      loader: "ts",
      format: "cjs",
    });
    mkdirSync(dirname(to), { recursive: true });
    writeFileSync(to, code);
  }
  const user = join(folder, "kit (1) user.js");
  writeFileSync(
    user,
    `require("./kit (1)/testing").explore(1, () =>
    new Promise((_, reject) => setTimeout(reject, 5))).catch((error) => console.log(error.message));`,
  );
  const message = execFileSync(process.execPath, [user], { encoding: "utf8" });
  expect(message).toContain(`a timeout of 5 ms fires, set at ${user}:2\n`);
});

describe.each([
  ["explore", (fn: () => Promise<void>) => explore(100, fn)],
  ["exploreAll", (fn: () => Promise<void>) => exploreAll(fn)],
])("the error of %s", (_, run) => {
  /** Checks that each goroutine of the report has the same wait as in its last step. */
  function expectOneNumbering(message: string): void {
    const reported = [...message.matchAll(/^(goroutine \d+) \[(.*)\]: (.*)$/gm)];
    expect(reported).not.toEqual([]);
    for (const [, goroutine, wait, name] of reported) {
      const last = message
        .split("\n")
        .findLast((line) => line.includes(`  ${goroutine} (${name})`));
      expect(last?.split("; waits: ")[1]).toBe(wait);
    }
  }

  it.each(["deadlock", "leak"])("numbers the channels of a %s as its cause does", async (kind) => {
    const { message, cause } = await failureOf(
      run(async () => {
        const [early, orders, drinks] = [chan(), chan(), chan()];
        go(async function barista() {
          await early.recv();
          for (;;) await drinks.send(await orders.recv());
        });
        await early.send("open");
        await orders.send("tea");
        await drinks.recv();
        if (kind === "deadlock") await drinks.recv();
      }),
    );
    expectOneNumbering(message);
    expect(message).toContain((cause as Error).message);
    expect(new Set(message.match(/chan \d+/g)).size).toBe(3);
  });

  it("gives a lock one number, although channels have been numbered before it", async () => {
    const { message } = await failureOf(
      run(async () => {
        const started = chan();
        go(() => started.send("now"));
        await started.recv();
        const mutex = new Mutex();
        await mutex.lock();
        await mutex.lock();
      }),
    );
    expectOneNumbering(message);
  });
});

it("reports the goroutines of the shrunk run, whose steps it lists", async () => {
  async function program() {
    for (const cap of [1, 2, 3])
      go(async function starter() {
        await Gosched();
        const never = chan(cap);
        go(async function waiter() {
          await never.recv();
        });
      });
    await chan().recv();
  }
  for (let seed = 0; seed < 10; seed++) {
    const { message } = await failureOf(explore([seed], program));
    const reported = [...message.matchAll(/^(goroutine \d+) \[(.*)\]: waiter$/gm)];
    expect(reported).toHaveLength(3);
    for (const [, goroutine, wait] of reported) {
      const step = message.split("\n").find((line) => line.includes(`${goroutine} (waiter)`));
      expect(step?.split("; waits: ")[1]).toBe(wait);
    }
  }
});

it("rounds the times in the steps to microseconds", async () => {
  const { message } = await failureOf(
    explore(1, async () => {
      for (const ms of [1e-7, 0.1, 0.2, 10 / 3]) await sleep(ms);
      throw new Error("late by 0.12345 ms");
    }),
  );
  const times = new Set(message.match(/\S+(?= ms)/g));
  expect([...times].join(" ")).toBe("0.12345 0 0.1 0.2 0.3 3.333 3.633");
});

it("names the lines that race, behind a fake and its helper around setTimeout", async () => {
  const wait = () => new Promise((resolve) => setTimeout(resolve, Math.random() * 50));
  const lineHere = () =>
    /explain\.test\.ts:(\d+)/.exec(new Error().stack?.split("\n")[2] ?? "")?.[1];
  let [stock, line] = [0, ""];
  async function set(next: number) {
    await Promise.resolve();
    await wait();
    stock = next;
  }
  async function reserve() {
    [line = ""] = [lineHere(), await set(stock - 1)];
  }
  const { message } = await failureOf(
    explore(5, async () => {
      stock = 2;
      await Promise.all([reserve(), reserve()]);
      if (stock !== 0) throw new Error("an update was lost");
    }),
  );
  expect(message).toMatch(new RegExp(`fires, set at .* from line ${line}\\b`));
});
