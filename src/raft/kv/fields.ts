/** Checked fields of frames, for the protocol and for images. Each function throws FrameError for another type. */

import { FrameError } from "../transport/errors.ts";
import type { KvEntry } from "./store/commands.ts";

export function entriesOf(value: unknown): readonly KvEntry[] {
  const flat = listOf(value, "list of entries");
  const entries: KvEntry[] = [];
  for (let at = 0; at < flat.length; at += 3)
    entries.push({
      key: textOf(flat[at]),
      value: bytesOf(flat[at + 1]),
      version: wholeOf(flat[at + 2], "version"),
    });
  return entries;
}

export function listOf(value: unknown, what: string): readonly unknown[] {
  if (!Array.isArray(value)) throw new FrameError(`the ${what} is not a list`);
  return value;
}

export function wholeOf(value: unknown, what: string): number {
  if (!Number.isSafeInteger(value) || (value as number) < 0)
    throw new FrameError(`${what} is ${String(value)}, not a whole number from 0`);
  return value as number;
}

export function textOf(value: unknown): string {
  if (typeof value !== "string")
    throw new FrameError(`a field is of type ${typeof value}, not a string`);
  return value;
}

export function bytesOf(value: unknown): Uint8Array {
  if (!(value instanceof Uint8Array))
    throw new FrameError(`a field is of type ${typeof value}, not bytes`);
  return value;
}
