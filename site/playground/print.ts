/** A program's `console`. It prints values like JSON, extended to the values that JSON would lose. */

import { monotonicNow } from "../../src/runtime/time/clock.ts";

/** Returns a console whose timers measure virtual time. */
export function consoleOf(print: (line: string) => void): object {
  const write = (...values: readonly unknown[]): void => print(formatted(values));
  const startsMs = new Map<string, number>();
  const timeLog = (label = "default"): void => {
    const startMs = startsMs.get(label);
    print(
      startMs === undefined
        ? `No such label '${label}'`
        : `${label}: ${monotonicNow() - startMs}ms`,
    );
  };
  return {
    ...Object.fromEntries(["log", "info", "warn", "error", "debug"].map((name) => [name, write])),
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
