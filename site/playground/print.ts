/** A program's `console`. It prints values like JSON, extended to the values that JSON would lose. */

import { monotonicNow } from "../../src/runtime/time/clock.ts";
import { tableOf } from "./table.ts";

/** The start of the line above an error that has ended a thread. */
export const THREAD_FAILED = "Exception in thread ";

/** Returns a console with the methods of Node's. Its timers measure virtual time. */
export function consoleOf(printLine: (line: string) => void): object {
  let indent = "";
  const print = (text: string): void => printLine(indent + text.replaceAll("\n", `\n${indent}`));
  const log = (...values: readonly unknown[]): void => print(formatted(values));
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
    ...timersOf(print),
    groupEnd: (): void => void (indent = indent.slice(2)),
    dir: (value: unknown): void => print(nested(value, [])),
    trace: (...values: readonly unknown[]): void => print(headed("Trace", values)),
    assert(condition: unknown, ...values: readonly unknown[]): void {
      if (!condition) print(headed("Assertion failed", values));
    },
    count(label = "default"): void {
      counts.set(label, (counts.get(label) ?? 0) + 1);
      print(`${label}: ${counts.get(label)}`);
    },
    countReset: (label = "default"): void => void counts.delete(label),
    table(rows: unknown, columns?: readonly string[]): void {
      if (typeof rows !== "object" || rows === null) log(rows);
      else print(tableOf(rows, columns, (cell) => nested(cell, [])));
    },
  };
}

function named(names: readonly string[], method: () => void): object {
  return Object.fromEntries(names.map((name) => [name, method]));
}

function headed(heading: string, values: readonly unknown[]): string {
  return values.length === 0 ? heading : `${heading}: ${formatted(values)}`;
}

function timersOf(print: (text: string) => void): object {
  const startsMs = new Map<string, number>();
  const timeLog = (label = "default", ...values: readonly unknown[]): void => {
    const startMs = startsMs.get(label);
    if (startMs === undefined) print(`No such label '${label}'`);
    else print([`${label}: ${monotonicNow() - startMs}ms`, ...values.map(textOf)].join(" "));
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

const FORMATS: Readonly<Record<string, (value: unknown) => string>> = {
  "%d": (value) => textOf(typeof value === "bigint" ? value : Number(value)),
  "%i": (value) => textOf(Number.parseInt(textOf(value), 10)),
  "%f": (value) => textOf(Number.parseFloat(textOf(value))),
  "%j": (value) => JSON.stringify(value),
  "%c": () => "",
};

/** As in Node, a first string may have placeholders such as `%d` for the values that follow. */
function formatted(values: readonly unknown[]): string {
  const [first, ...rest] = values;
  if (typeof first !== "string" || rest.length === 0) return values.map(textOf).join(" ");
  const text = first.replace(/%[sdifjoOc%]/g, (format) => {
    if (format === "%%") return "%";
    return rest.length === 0 ? format : (FORMATS[format] ?? textOf)(rest.shift());
  });
  return [text, ...rest.map(textOf)].join(" ");
}

export function textOf(value: unknown): string {
  return typeof value === "string" ? value : nested(value, []);
}

function nested(value: unknown, parents: readonly object[]): string {
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value === "bigint") return `${value}n`;
  if (typeof value === "function") return `[Function ${value.name || "anonymous"}]`;
  if (typeof value !== "object" || value === null) return String(value);
  if (parents.includes(value)) return "[Circular]";
  if (value instanceof Error || value instanceof RegExp) return String(value);
  if (value instanceof Date) return value.toJSON() ?? "Invalid Date";

  const inner = (part: unknown): string => nested(part, [...parents, value]);
  if (Array.isArray(value)) return `[${value.map(inner).join()}]`;
  if (value instanceof Set) return `Set(${value.size}) {${[...value].map(inner).join(", ")}}`;
  if (value instanceof Map) {
    const pairs = [...value].map((pair) => pair.map(inner).join(" => "));
    return `Map(${value.size}) {${pairs.join(", ")}}`;
  }
  // Channels and locks describe themselves; their fields lead into the scheduler.
  if ("describe" in value && typeof value.describe === "function") return String(value.describe());
  const name = value.constructor?.name ?? "Object";
  if (ArrayBuffer.isView(value)) return `${name} ${inner(Object.values(value))}`;
  const fields = Object.entries(value).map((pair) => pair.map(inner).join(":"));
  return `${name === "Object" ? "" : `${name} `}{${fields.join()}}`;
}
