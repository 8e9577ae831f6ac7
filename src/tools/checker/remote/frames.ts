/** Quotes the source lines that a driver refers to. */

import { existsSync } from "node:fs";
import { basename } from "node:path";
import { readText } from "../../root.ts";
import type { Frame } from "./protocol.ts";

export function quote({ path, line }: Frame): string {
  const text = existsSync(path) ? readText(path).split("\n")[line - 1] : undefined;
  return `${basename(path)}:${line}  ${text?.trim() ?? ""}`.trimEnd();
}
