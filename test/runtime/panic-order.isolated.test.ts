// The first uncaught error ends a process, so a panic must come before the errors that it causes.

import { expect, it, onTestFinished } from "vitest";
import { go } from "../../src/index.ts";
import { observe } from "../../src/observe/index.ts";
import { uncaught } from "../testing/uncaught.ts";

it("raises a panic before the error of its observer", async () => {
  onTestFinished(observe({ panicked: () => expect.unreachable("observer") }));
  const errors = await uncaught(2, () => go(() => Promise.reject(new Error("goroutine"))));
  expect(errors).toMatchObject([{ name: "PanicError" }, { name: "AssertionError" }]);
});
