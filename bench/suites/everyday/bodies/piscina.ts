/** The functions that piscina calls on its worker. */

import { Piscina } from "piscina";

export { keyOf as hash, userOf } from "../job.ts";

export default function copy(value: unknown): unknown {
  return value;
}

export function move(bytes: Uint8Array<ArrayBuffer>): unknown {
  return Piscina.move(bytes);
}
