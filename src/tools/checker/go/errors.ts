/** Reduces the output of Go's compiler, a panic or a race report to what concerns the program. */

import { basename } from "node:path";
import { Violation } from "../properties/violation.ts";
import { quote } from "../remote/frames.ts";
import type { Ending } from "../remote/protocol.ts";
import { ADAPTER_FILE } from "./package.ts";

const SHOWN_LINES = 8;
const SHOWN_ERRORS = 5;

/** Returns a sentence without its subject, followed by the compiler's errors, each with the program's line. */
export function explainBuildError(path: string, stderr: string): string {
  const lines = stderr.split(/\r?\n/).filter((line) => !/^(#|FAIL\s|$)/.test(line));
  // A mistake in the program can cause errors in the adapter too, so those count only if they are alone.
  const errors = lines.join("\n").split(/\n(?!\s)/);
  const own = errors.filter((error) => !error.includes(`${ADAPTER_FILE}:`));
  if (own.length === 0) {
    const lacks = new Set(errors.map((error) => error.replace(/^.*?\.go:[\d:]+ /, "")));
    return listed("lacks something that the checker and the benchmark need:", [...lacks]);
  }
  const quoted = own.map((error) => {
    const line = lineIn(error, path);
    if (line === undefined) return error;
    return `${error.replace(/^\.[\\/]/, "")}\n  ${quote({ path, line })}`;
  });
  return listed("does not compile:", quoted);
}

function listed(heading: string, errors: readonly string[]): string {
  return [heading, ...errors.slice(0, SHOWN_ERRORS)].join("\n").replaceAll("\n", "\n  ");
}

/** Returns the number of the program's line that a line of Go's output refers to. */
function lineIn(text: string, path: string): number | undefined {
  const name = RegExp.escape(basename(path));
  const [, line] = new RegExp(`(?:^|[\\s/\\\\])${name}:(\\d+)`).exec(text) ?? [];
  return line === undefined ? undefined : Number(line);
}

export function explainCrash(path: string, stderr: string): Violation | Ending | undefined {
  const lines = stderr.trimEnd().split("\n");
  const start = lines.findLastIndex((line) =>
    /^(panic: |fatal error: |WARNING: DATA RACE)/.test(line),
  );
  const heading = lines[start];
  if (heading === undefined) return undefined;
  // The program has shared a channel or a timer with a goroutine outside of virtual time.
  if (/synctest|bubble/.test(heading)) return { kind: "frozen", frames: [] };
  const details = lines.slice(start + 1).flatMap((line) => {
    const own = lineIn(line, path);
    if (own !== undefined) return `  ${quote({ path, line: own })}`;
    return /^(?:Previous )?(?:read|write)(?= at )|^Goroutine .* created at/i.exec(line)?.[0] ?? [];
  });
  // Keeps the top three frames of each stack.
  const isFrame = (line = "") => line.startsWith(" ");
  const tops = details.filter(
    (_, at) => ![0, 1, 2, 3].every((back) => isFrame(details[at - back])),
  );
  const shown = tops.slice(0, SHOWN_LINES);
  return new Violation(
    "Exception",
    [heading, ...shown.slice(0, shown.findLastIndex((line) => isFrame(line)) + 1)].join("\n"),
  );
}
