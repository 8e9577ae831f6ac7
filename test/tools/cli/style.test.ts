// --style and its alias --twin.

import { expect, it } from "vitest";
import { readStyle } from "../../../src/tools/cli/style.ts";

it.each([
  ["channels", "csp"],
  ["csp", "csp"],
  [" Locks", "threads"],
  ["threads", "threads"],
])("reads %j as %s under either flag", (value, name) => {
  expect(readStyle({ style: value, twin: undefined })).toBe(name);
  expect(readStyle({ style: undefined, twin: value })).toBe(name);
  expect(readStyle({ style: value, twin: name })).toBe(name);
});

it("refuses an unknown style, and flags that disagree", () => {
  expect(() => readStyle({ style: "go", twin: undefined })).toThrow(
    '--style: unknown name "go"; choose from channels, locks',
  );
  expect(() => readStyle({ style: undefined, twin: "go" })).toThrow(
    '--twin: unknown name "go"; choose from csp, threads',
  );
  expect(() => readStyle({ style: "locks", twin: "csp" })).toThrow(
    "--style is locks, but its alias --twin is csp",
  );
});
