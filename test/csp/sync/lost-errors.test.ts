// An error of an errgroup that nobody waits for is reported when the group is garbage-collected or the process ends.
// @module-tag slow-platform

import { describe, expect, it } from "vitest";
import { runProgram } from "../../conformance/process.ts";

const REPORT = "errgroup: a goroutine has failed, and nobody waited for its group:\nError: lost";

const failed = `
  const failed = async () => {
    const group = new kit.errgroup.Group();
    await group.go(async () => { throw new Error("lost"); });
    await kit.sleep(1);
    return group;
  };`;

async function stderrOf(program: string, expectedStatus = 1): Promise<string> {
  const { stderr, status } = await runProgram(`${failed}\n${program}`, { flags: ["--expose-gc"] });
  expect(status).toBe(expectedStatus);
  return stderr;
}

describe("an errgroup that has failed", () => {
  it("is reported at the end of the process", async () => {
    expect(await stderrOf("kit.main(async () => { await failed(); });")).toContain(REPORT);
  });

  it("is reported if the only wait for it was cancelled", async () => {
    const program = "await (await failed()).wait(AbortSignal.abort()).catch(() => {});";
    expect(await stderrOf(program)).toContain(REPORT);
  });

  it.for([
    ["before the failure", "() => group.wait()"],
    ["after the failure", "async () => { await kit.sleep(20); await group.wait(); }"],
    ["in a generator", "function* () { yield* gen.wait(group); }"],
    ["at the end of a block", "() => group[Symbol.asyncDispose]()"],
  ])("is reported as awaited if a wait that began %s hangs", async ([, main]) => {
    const program = `
      const group = new kit.errgroup.Group();
      group.go(() => kit.chan().recv());
      group.go(async () => { await kit.sleep(1); throw new Error("lost"); });
      kit.main(${main});`;
    expect((await stderrOf(program, 2)).match(/^errgroup: .*\n.*/gm)).toEqual([
      "errgroup: a goroutine has failed, and the wait for its group did not finish:\nError: lost",
    ]);
  });

  it("is reported once when it is garbage-collected", async () => {
    const stderr = await stderrOf(`
      kit.main(async () => {
        await Promise.all([failed(), failed(), failed()]).then(() => {}); // drops the references
        const { write } = process.stderr;
        let reported = false;
        process.stderr.write = (...args) => { reported = true; return write.apply(process.stderr, args); };
        for (let n = 0; n < 100 && !reported; n++) { gc(); await kit.sleep(1); }
        process.stderr.write("still running\\n");
      });`);
    expect(stderr.indexOf(REPORT)).toBeGreaterThanOrEqual(0);
    expect(stderr.indexOf(REPORT)).toBeLessThan(stderr.indexOf("still running"));
    expect(stderr.split(REPORT)).toHaveLength(4);
  });

  it("is not reported if its error is received later", async () => {
    const stderr = await stderrOf(
      `
      kit.main(async () => {
        const group = await failed();
        gc();
        await kit.sleep(1);
        await group.wait().catch(() => {});
      });`,
      0,
    );
    expect(stderr).toBe("");
  });
});
