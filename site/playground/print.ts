/** A program's `console`. It prints as Node does, or raises a doubt. */

import { monotonicNow } from "../../src/runtime/time/clock.ts";
import { type Doubt, inspect } from "./inspect.ts";
import { tableOf } from "./table.ts";

export interface Output {
  print(line: string): void;
  /** Notes a reason why Node may print something else. It continues the words "The program", as in "uses Buffer". */
  doubt(reason: string): void;
}

/** Returns a console with the methods of Node's. Its timers measure virtual time. */
export function consoleOf(output: Output): object {
  let indent = "";
  const doubt: Doubt = (what) => output.doubt(`prints ${what}, which Node formats differently`);
  const print = (text: string): void => {
    if (text.includes("playground-program")) doubt("a stack trace");
    output.print(indent + text.replaceAll("\n", `\n${indent}`));
  };
  const log = (...values: readonly unknown[]): void => print(formatted(values, doubt));
  const headed = (heading: string, values: readonly unknown[]): void =>
    values.length === 0 ? print(heading) : print(`${heading}: ${formatted(values, doubt)}`);
  const group = (...label: readonly unknown[]): void => {
    if (label.length > 0) log(...label);
    indent += "  ";
  };
  const counts = new Map<string, number>();
  return {
    ...named(["log", "info", "warn", "error", "debug", "dirxml"], log),
    ...named(["group", "groupCollapsed"], group),
    // These need a terminal or an inspector.
    ...named(["clear", "profile", "profileEnd", "timeStamp"], () => {}),
    ...timersOf(log, doubt),
    groupEnd: (): void => void (indent = indent.slice(2)),
    dir(value: unknown, options?: object): void {
      if (options !== undefined || Object(value) === value) doubt("with console.dir");
      print(inspect(value, doubt));
    },
    trace(...values: readonly unknown[]): void {
      doubt("a stack trace");
      headed("Trace", values);
    },
    assert(condition: unknown, ...values: readonly unknown[]): void {
      if (condition) return;
      if (values.length > 0 && typeof values[0] !== "string")
        doubt("an assertion without a message");
      headed("Assertion failed", values);
    },
    count(label = "default"): void {
      counts.set(label, (counts.get(label) ?? 0) + 1);
      print(`${label}: ${counts.get(label)}`);
    },
    countReset(label = "default"): void {
      if (!counts.delete(label)) doubt("a warning");
    },
    table(rows: unknown, columns?: readonly string[]): void {
      if (typeof rows !== "object" || rows === null) return log(rows);
      const table = tableOf(rows, columns, (cell) => {
        if (Object(cell) === cell) doubt("a table of objects");
        return inspect(cell, doubt);
      });
      // Node measures the width of each character, and has its own rules for chosen columns.
      if (columns !== undefined || /[^ -~\n─-┼]/.test(table)) doubt("a table");
      print(table);
    },
  };
}

function named(names: readonly string[], method: () => void): object {
  return Object.fromEntries(names.map((name) => [name, method]));
}

function timersOf(log: (...values: readonly unknown[]) => void, doubt: Doubt): object {
  const startsMs = new Map<string, number>();
  const timeLog = (label = "default", ...values: readonly unknown[]): void => {
    const startMs = startsMs.get(label);
    doubt("a time");
    if (startMs === undefined) log(`No such label '${label}'`);
    else log("%s: %sms", label, monotonicNow() - startMs, ...values);
  };
  return {
    time: (label = "default"): void => void startsMs.set(label, monotonicNow()),
    timeLog,
    timeEnd(label = "default"): void {
      timeLog(label);
      startsMs.delete(label);
    },
  };
}

const FORMATS: Readonly<Record<string, (value: unknown) => unknown>> = {
  "%s": (value) => value,
  "%d": (value) => (typeof value === "bigint" ? value : Number(value)),
  "%i": (value) => (typeof value === "bigint" ? value : Number.parseInt(String(value), 10)),
  "%f": (value) => Number.parseFloat(String(value)),
  "%j": (value) => JSON.stringify(value),
  "%c": () => "",
};

/** As in Node, a first string may have placeholders such as `%d` for the values that follow. */
function formatted(values: readonly unknown[], doubt: Doubt): string {
  const textOf = (value: unknown): string =>
    typeof value === "string" ? value : inspect(value, doubt);
  const [first, ...rest] = values;
  if (typeof first !== "string" || rest.length === 0) return values.map(textOf).join(" ");
  const text = first.replace(/%[sdifjoOc%]/g, (format) => {
    if (format === "%%") return "%";
    if (rest.length === 0) return format;
    const [value, convert] = [rest.shift(), FORMATS[format]];
    if (Object(value) === value && format !== "%j") doubt(`an object with ${format}`);
    return convert === undefined ? inspect(value, doubt) : textOf(convert(value));
  });
  return [text, ...rest.map(textOf)].join(" ");
}
