// Errors and warnings end up in logs, so they quote a user's text or keys only where those are a setting.

import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";
import { runModule } from "../conformance/process.ts";

/** The messages that may quote the mark, which stands here as X. */
const SETTINGS = [
  // The name of an option, or of a case.
  /: the option "X" is unknown/,
  /: options must be an object with a limit, but got an object with keys X;/,
  /^select: case "X" must be/,
  // A limit, a count or a duration.
  / must be (a Date or )?an? (positive |non-negative )?(integer|number)\b.*, but got the string "X"/,
  // The name of a signal or a lease.
  /^notifyContext: each signal must be/,
  /^lease: the name must be/,
];

it("no public function quotes text or keys in any other place", { tags: "slow" }, async () => {
  const program = readFileSync(new URL("marked-values.mjs", import.meta.url), "utf8");
  const env = { NAMES_FILE: fileURLToPath(new URL("../api/names.txt", import.meta.url)) };
  const { stdout } = await runModule(program, { env });
  const { calls, leaks } = JSON.parse(stdout.split("\n").at(-1) ?? "") as {
    calls: number;
    leaks: string[];
  };
  const messages = leaks.map((message) => message.replaceAll("alice@example.org", "X"));
  expect(messages.filter((message) => !SETTINGS.some((form) => form.test(message)))).toEqual([]);
  // The program has reached the functions, and hears both their errors and their warnings.
  expect(SETTINGS.filter((form) => !messages.some((message) => form.test(message)))).toEqual([]);
  expect(calls).toBeGreaterThan(50_000);
});
