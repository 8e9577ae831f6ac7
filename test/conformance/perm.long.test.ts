// Go's test/chan/perm.go. Compiles fixtures/perm.ts, in which each line that must not compile ends with its expected
// error, like the `// ERROR "pattern"` comments of Go's errorcheck tests.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { runCommand } from "../../scripts/command.ts";

const fixtures = join(import.meta.dirname, "fixtures");

/** An expected or reported error in a line of perm.ts. */
interface LineError {
  readonly line: number;
  readonly text: string;
}

const expected: readonly LineError[] = readFileSync(join(fixtures, "perm.ts"), "utf8")
  .split("\n")
  .flatMap((source, i) => {
    const text = / \/\/ ERROR (.*)$/.exec(source)?.[1];
    return text === undefined ? [] : [{ line: i + 1, text }];
  });

/** Parses the output of tsc, which indents the lines that explain an error. */
function errorsIn(output: string): LineError[] {
  const errors: { line: number; text: string }[] = [];
  for (const line of output.split("\n")) {
    const [, at, text] = /^.*perm\.ts\((\d+),\d+\): error (.*)$/.exec(line) ?? [];
    const last = errors.at(-1);
    if (at !== undefined && text !== undefined) errors.push({ line: Number(at), text });
    else if (line.startsWith(" ") && last !== undefined) last.text += `\n${line}`;
  }
  return errors;
}

describe("perm: operations that a channel's direction forbids do not compile", () => {
  let errors: LineError[] = [];

  beforeAll(async () => {
    errors = errorsIn((await runCommand(["tsc", "-p", fixtures, "--pretty", "false"])).output);
  }, 60_000);

  it("reports errors in exactly the lines marked ERROR", () => {
    expect(errors.map(({ line }) => line)).toEqual(expected.map(({ line }) => line));
  });

  it.each(expected)("reports in line $line: $text", ({ line, text }) => {
    expect(errors.find((error) => error.line === line)?.text).toContain(text);
  });
});
