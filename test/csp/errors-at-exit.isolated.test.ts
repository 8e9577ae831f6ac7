// No error and no output is lost when the process ends.

import { describe, expect, it } from "vitest";
import { runProgram } from "../conformance/process.ts";

const consume = (start: string): string => `
  const rows = kit.chan();
  const produce = async () => {
    try { await kit.sleep(1); throw new Error("source" + " failed"); } finally { rows.close(); }
  };
  ${start};
  for await (const row of rows);`;

describe("an error just before the end fails the process", () => {
  it.each([
    ["of a goroutine", `kit.main(async () => { ${consume("kit.go(produce)")} });`],
    ["of a promise that nobody awaits", `kit.main(async () => { ${consume("produce()")} });`],
    [
      "before process.exit(0)",
      `kit.go(() => { process.nextTick(process.exit, 0); throw new Error("source" + " failed"); });`,
    ],
  ])("%s", async (_name, program) => {
    const { status, stderr } = await runProgram(program);
    expect(stderr).toContain("source failed");
    expect(status).toBe(1);
  });
});

describe("an error that escapes main", () => {
  it("comes after all piped output, and before later errors", async () => {
    const { status, stdout, stderr } = await runProgram(`
      kit.main(() => {
        process.stdout.write("x".repeat(4e6));
        kit.go(() => { throw new Error("la" + "ter"); });
        throw new Error("fi" + "rst");
      });`);
    expect([status, stdout.length]).toEqual([1, 4e6]);
    expect(stderr).toContain("first");
    expect(stderr).not.toContain("Error: later");
  });

  it("is not reported as a deadlock if the program handles it", async () => {
    const result = await runProgram(`
      process.on("uncaughtException", (error) => console.log(error.cause));
      kit.main(async () => { throw "failed"; });`);
    expect(result).toEqual({ status: 1, stdout: "failed\n", stderr: "" });
  });
});
