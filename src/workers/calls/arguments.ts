/** Packing of the arguments of a call on another thread, with errors and warnings in the caller's terms. */

import { CannotCrossError } from "../errors.ts";
import { warnIfStream } from "../wire/refusal.ts";
import type { Slots } from "../wire/slots.ts";

/** Packs `body`, which is an array of arguments or a bare number or string, into `slot`. */
export function putArguments(slots: Slots, body: unknown, slot: Int32Array): void {
  try {
    slots.putOrKeep(body, slot, 0);
  } catch (error) {
    if (error instanceof CannotCrossError) nameArgument(error);
    throw error;
  }
  if (Array.isArray(body)) for (const value of body) warnIfStream(value);
}

function nameArgument(error: CannotCrossError): void {
  const [, index, rest] = /^value\[(\d+)\]\.?(.*)/.exec(error.path) ?? [];
  if (index === undefined) return;
  const name = (): string => `${rest && `${rest} in `}argument ${Number(index) + 1}`;
  if (error.stack) error.stack = error.stack.replace(error.path, name);
  error.message = error.message.replace(error.path, name);
}
