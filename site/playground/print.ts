/** Values as a program's `console.log` prints them: like JSON, extended to the values that JSON would lose. */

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
