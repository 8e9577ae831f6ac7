// Worker threads that run a script of the program instead of the package, as in a bundle.

import { afterAll, describe, expect, it } from "vitest";
import { GOMAXPROCS, parallel, sharedChan, shutdown } from "../../../src/csp/parallel/index.ts";
import { go } from "../../../src/index.ts";
import {
  OsThread,
  ProcessPoolExecutor,
  portable,
  SharedQueue,
} from "../../../src/threading/os/index.ts";
import { type StartWorker, workersFrom } from "../../../src/worker.ts";
import { ModuleUrlError } from "../../../src/workers/errors.ts";
import { count, double, square } from "./functions.ts";

let started = 0;
const startWorker: StartWorker = ({ name }) => {
  started++;
  // The URL in compiled code; the file itself is TypeScript.
  return new Worker(new URL("./worker.js", import.meta.url), { type: "module", name });
};
workersFrom(startWorker);
GOMAXPROCS(2);
afterAll(shutdown);

describe("workersFrom", () => {
  it("runs parallel functions in workers of the program's script", async () => {
    expect(await square(7)).toBe(49);
    const [from, to] = [sharedChan<number>(), sharedChan<number>(1)];
    go(double, from, to);
    go(async () => {
      for (const n of [1, 2, 3]) await from.send(n);
      from.close();
    });
    const got: number[] = [];
    for await (const n of to) got.push(n);
    expect(got).toEqual([2, 4, 6]);
    expect(started).toBeGreaterThan(0);
  });

  it("runs OsThreads and process pools in workers of the program's script", async () => {
    const before = started;
    const sums = new SharedQueue<number>();
    const thread = new OsThread({ target: count, args: [sums, 100] });
    thread.start();
    await thread.join();
    expect(await sums.get()).toBe(5050);
    await using pool = new ProcessPoolExecutor({ maxWorkers: 1 });
    expect(await pool.submit(count, sums, 10).result()).toBe(55);
    expect(started).toBe(before + 2);
  });

  it("starts an OsThread with its arguments although the first attempt has failed", async () => {
    const sums = new SharedQueue<number>();
    const thread = new OsThread({ target: count, args: [sums, 10] });
    workersFrom(() => {
      throw new Error("no more threads");
    });
    expect(() => thread.start()).toThrow("no more threads");
    workersFrom(startWorker);
    thread.start();
    expect(await sums.get()).toBe(55);
    await thread.join();
  });

  it("rejects a call whose function the script has not loaded, and names it", async () => {
    const missing = parallel("#missing", () => 1);
    await expect(missing()).rejects.toThrow(
      "#missing is not declared by any module that this worker",
    );
  });

  it("rejects two functions with the same id", async () => {
    await shutdown();
    workersFrom(({ name }) => new Worker(new URL("./duplicate-id.js", import.meta.url), { name }));
    const duplicate = parallel("#duplicate", () => 1);
    await expect(duplicate()).rejects.toThrow("#duplicate is the id of two functions");
  });

  it("defines no global Worker in Node", () => {
    expect("Worker" in globalThis).toBe(false);
  });
});

describe("a function without a module URL", () => {
  const noUrl = undefined as unknown as string;

  it("can be declared, but its first use throws with advice", async () => {
    const bundled = parallel(noUrl, () => 1);
    await expect(bundled()).rejects.toThrow(ModuleUrlError);
    await expect(bundled()).rejects.toThrow(
      'use __filename if the file is not bundled, otherwise an id, "#name"',
    );
    const target = portable(noUrl, () => 1);
    expect(() => new OsThread({ target })).toThrow(ModuleUrlError);
  });
});
