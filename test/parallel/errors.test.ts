// Errors keep their parts and their identity, by every way between threads.

import { afterAll, describe, expect, it } from "vitest";
import { Canceled, DeadlineExceeded } from "../../src/index.ts";
import { sharedChan, shutdown } from "../../src/parallel/index.ts";
import { AbortError, retry } from "../../src/pipeline/index.ts";
import { echo, failWithFunctionAsCause, throwValue } from "./functions.ts";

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

  it("still ends a retry", async () => {
    const abort = await cross(new AbortError("hopeless"));
    await expect(retry(() => Promise.reject(abort))).rejects.toThrow("hopeless");
  });
});

it("a thrown error describes a cause that cannot be copied", async () => {
  await expect(failWithFunctionAsCause()).rejects.toMatchObject({
    message: "odd",
    cause: "function parseInt",
  });
});
