// The values of --style.

import { expect, it } from "vitest";
import { readStyle } from "../../../src/tools/cli/style.ts";

it.each([
  ["channels", "csp"],
  ["csp", "csp"],
  [" Locks", "threads"],
  ["threads", "threads"],
])("reads %j as %s", (value, name) => {
  expect(readStyle(value)).toBe(name);
});

it("refuses an unknown style", () => {
  expect(() => readStyle("go")).toThrow('--style: unknown name "go"; choose from channels, locks');
});
