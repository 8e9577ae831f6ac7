// Roles of worker threads, which share the memory of the process, find declared functions and report their end.

import { describe, expect, it } from "vitest";
import {
  currentAgent,
  declare,
  find,
  type HostEnd,
  ModuleUrlError,
  NotPortableError,
  type Place,
  placeOf,
} from "../../../src/workers/index.ts";
import { watchOtherEnd } from "../../../src/workers/platform/node.ts";
import { runProgram } from "../../run-program.ts";
import { newChannel } from "../new-channel.ts";
import { double, doublePlace, startEcho } from "./echo.ts";

/** Starts a thread in the role of echo.ts. Returns its answer and how it ended. */
async function ask(place: Place, value: number): Promise<{ answer: unknown; end: HostEnd }> {
  const answers = newChannel<unknown>(currentAgent(), 1);
  let onEnd: (end: HostEnd) => void = () => {};
  const ended = new Promise<HostEnd>((resolve) => {
    onEnd = resolve;
  });
  const thread = startEcho({ answers: answers.address, place, value }, "echo", onEnd);
  const answer = await answers.recv();
  await thread.terminate();
  return { answer, end: await ended };
}

describe("a thread with a role", () => {
  it("calls a declared function and answers through shared memory", async () => {
    expect((await ask(doublePlace, 21)).answer).toBe(42);
  });

  it("names a function that it cannot find", { tags: "slow-platform" }, async () => {
    const { answer } = await ask({ ...doublePlace, index: 7, name: "triple" }, 1);
    expect(answer).toContain("parallel function number 8, triple");
    expect(answer).toContain("but found only 1");
  });

  it("rejects a function whose name differs from the declared one", {
    tags: "slow-platform",
  }, async () => {
    const outline = { ...doublePlace.outline, declarations: [["triple", 0] as const] };
    const { answer } = await ask({ ...doublePlace, name: "triple", outline }, 1);
    expect(answer).toContain("parallel function number 1, triple, but found double in its place");
  });

  it("passes on the error of a module that cannot be imported", async () => {
    const { answer } = await ask({ ...doublePlace, module: "file:///nowhere.mjs" }, 1);
    expect(answer).toContain("nowhere.mjs");
  });

  it("reports its end without an error when terminated", async () => {
    expect((await ask(doublePlace, 1)).end.error).toBeUndefined();
  });

  it("breaks a lock that it holds when it dies, before its parent has heard of its end", {
    tags: "slow-platform",
  }, async () => {
    const { stdout } = await runProgram(new URL("holds.ts", import.meta.url));
    expect(stdout).toBe("true\n");
  });

  it("does not hold up a lock whose owner waits for one that it held when it died", {
    tags: "slow-platform",
  }, async () => {
    const { stdout } = await runProgram(new URL("chain.ts", import.meta.url));
    expect(stdout).toBe("false\n");
  });

  it("counts as ended from when its port has closed, also once its parent has handled that", async () => {
    const { port1, port2 } = new MessageChannel();
    const hasClosed = watchOtherEnd(port1);
    expect(hasClosed()).toBe(false);
    const handled = new Promise((resolve) => port1.addEventListener("close", resolve));
    port2.close();
    await handled;
    expect(hasClosed()).toBe(true);
  });
});

describe("a portable function", () => {
  it("can be found by its place once declared", async () => {
    expect(placeOf(double)).toBe(doublePlace);
    expect(await find(doublePlace)).toBe(double);
  });

  it("has no place until it is declared", () => {
    expect(() => placeOf(() => {})).toThrow(NotPortableError);
  });

  it("must be declared with the URL of its module", () => {
    expect(() => declare("some/path.ts", () => {})).toThrow(ModuleUrlError);
    const importMeta = Object.create(null);
    for (const mistake of [importMeta, null, Symbol("url"), () => {}]) {
      expect(() => declare(mistake, () => {})).toThrow(
        "the first argument must be import.meta.url",
      );
    }
  });
});
