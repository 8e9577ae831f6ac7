// Errors keep their parts and their identity, by every way between threads.

import { afterAll, describe, expect, it } from "vitest";
import * as parallel from "../../../src/csp/parallel/index.ts";
import { sharedChan, shutdown } from "../../../src/csp/parallel/index.ts";
import { AbortError, IdleTimeoutError, MapError, retry } from "../../../src/csp/pipeline/index.ts";
import * as core from "../../../src/index.ts";
import { Canceled, DeadlineExceeded } from "../../../src/index.ts";
import * as threading from "../../../src/threading/index.ts";
import { unimportable } from "./failing-module.ts";
import { echo, failWithFunctionAsCause, throwValue } from "./functions.ts";
import { throwNamed } from "./thrown-functions.ts";

afterAll(shutdown);

class HashError extends TypeError {
  override readonly name = "HashError";
  readonly details = { tried: new Set([1]), at: new Date(0) };
  readonly socket = { close() {} };

  get code(): string {
    return "E_HASH";
  }
}

describe.each<[string, (error: Error) => Promise<unknown>]>([
  ["returned", echo],
  ["thrown", (error) => throwValue(error).catch((thrown) => thrown)],
  [
    "sent",
    async (error) => {
      const ch = sharedChan<{ error: Error }>(1);
      await ch.send({ error });
      return (await ch.recv())?.error;
    },
  ],
])("an error that is %s", (_way, cross) => {
  it("keeps all parts that can be copied", async () => {
    const sent = new HashError("no", { cause: { status: 429 } });
    const got = (await cross(sent)) as HashError;
    for (const key of ["name", "message", "code", "cause", "details"] as const)
      expect(got[key]).toEqual(sent[key]);
    expect(got).toBeInstanceOf(TypeError);
    expect(got.stack).toContain(sent.stack);
    expect(Object.keys(got)).toEqual(["details"]);
  });

  it("keeps identity, also within other errors", async () => {
    expect(await cross(Canceled)).toBe(Canceled);
    const sent = new AggregateError([
      DeadlineExceeded,
      new DOMException("late", "TimeoutError"),
      new Error("odd", { cause: cross }),
    ]);
    sent.cause = sent;
    const got = (await cross(sent)) as AggregateError;
    expect(got.cause).toBe(got);
    expect(got.errors[0]).toBe(DeadlineExceeded);
    expect(got.errors[1]).toBeInstanceOf(DOMException);
    expect(got.errors.map(String)).toEqual(sent.errors.map(String));
    expect(Canceled.stack).not.toContain("worker");
  });

  it("keeps its class if that is ours, or extends one of ours", async () => {
    class Closed extends core.SendOnClosedError {}
    const got = (await cross(new Closed())) as Error;
    expect(got.constructor).toBe(core.SendOnClosedError);
    expect(got.name).toBe("SendOnClosedError");
  });

  it("does not get a class of ours by its name", async () => {
    const got = await cross(Object.assign(new TypeError("mine"), { name: "SendOnClosedError" }));
    expect((got as Error).constructor).toBe(TypeError);
  });

  it("still ends a retry", async () => {
    const abort = await cross(new AbortError("hopeless"));
    await expect(retry(() => Promise.reject(abort))).rejects.toThrow("hopeless");
  });

  it("ends a retry although the program has changed its message and its code", async () => {
    const abort = await cross(Object.assign(new AbortError("declined"), { code: "E_CARD" }));
    Object.assign(abort as Error, { message: "order 7" });
    let calls = 0;
    await expect(retry(() => (calls++, Promise.reject(abort)))).rejects.toThrow("declined");
    expect(calls).toBe(1);
  });
});

it("a thrown error describes a cause that cannot be copied", async () => {
  await expect(failWithFunctionAsCause()).rejects.toMatchObject({
    message: "odd",
    cause: "function parseInt",
  });
});

describe("a thrown value keeps its name, its message and the properties that can be copied", () => {
  const thrown = (name: Parameters<typeof throwNamed>[0]) =>
    throwNamed(name).catch((error) => error);

  it("if it is an error of another realm", async () => {
    const error = await thrown("an error of another realm");
    expect(error).toBeInstanceOf(TypeError);
    expect(error).toMatchObject({ name: "RuleError", message: "too short", field: "title" });
    expect(error.cause).toMatchObject({ message: "inner", code: "E_INNER" });
  });

  it("if it is not an error", async () => {
    const [plain, legacy] = [
      await thrown("an object with a function"),
      await thrown("an object whose class has the message"),
    ];
    expect(plain).toEqual({ name: "Busy", message: "full", code: 429 });
    expect(legacy).toEqual({ name: "Legacy", message: "try later", status: 503 });
  });

  it("if it is a cause, or one of several errors", async () => {
    const { errors, cause } = await thrown("an error with such objects inside");
    expect([errors, cause]).toEqual([[{ a: 1 }, "text"], { status: 1 }]);
  });

  it("if it is either half of a SuppressedError", async () => {
    const error = await thrown("a SuppressedError");
    for (const each of [error, error.error]) {
      expect(each.constructor).toBe(globalThis.SuppressedError ?? Error);
      expect(each).toMatchObject({ name: "SuppressedError", message: "in a clean-up" });
    }
    expect(error.suppressed).toEqual({ message: "full" });
    expect([error.error.error, error.error.suppressed]).toEqual([
      { code: 1 },
      new TypeError("first"),
    ]);
  });

  it("if only the platform can copy them", async () => {
    expect(await (await thrown("an error with a Blob")).body.text()).toBe("text");
  });

  it("if its transfer list is wrong", async () => {
    expect(await thrown("an error with a bad transfer list")).toMatchObject({ code: 7 });
  });

  it("and is described if it has none", async () => {
    expect(await thrown("a promise")).toBe("an object of class Promise");
  });
});

it("an error from the import of a module says so, and keeps its class and code", async () => {
  for (const call of [unimportable(), unimportable()]) {
    const error = await call.catch((thrown) => thrown);
    expect(error).toBeInstanceOf(RangeError);
    expect(error.code).toBe("EADDRINUSE");
    expect(error.message).toMatch(
      /^port in use \(thrown while a worker thread imported \S+failing/,
    );
    expect(error.stack.split("thrown while")).toHaveLength(2);
  }
});

it("the exported errors keep their classes, except those that the manual lists", () => {
  const ch = sharedChan<Error>(1);
  const members: [string, unknown][] = [
    core,
    parallel,
    threading,
    { IdleTimeoutError, MapError },
  ].flatMap(Object.entries);
  const lost = members.filter(([, Class]) => {
    if (typeof Class !== "function" || !(Class.prototype instanceof Error)) return false;
    ch.trySend(Reflect.construct(Error, ["text"], Class));
    return ch.tryRecv()?.constructor !== Class;
  });
  expect(lost.map(([name]) => name)).toEqual(["SystemExit"]);
});
