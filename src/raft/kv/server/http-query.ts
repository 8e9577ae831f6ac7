/**
 * The query of an HTTP request. `URLSearchParams` does not serve here, because it replaces bytes that are not UTF-8.
 *
 * Invariant: a parameter is returned exactly, or refused with KvInputError.
 */

import { KvInputError } from "../errors.ts";

const utf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

export class Query {
  /** The decoded names and values, with one character for each byte. */
  readonly #pairs: readonly (readonly [name: string, value: string])[];

  /** @param search the query as it was sent, with its question mark. */
  constructor(search: string) {
    const parts = search.slice(1).split("&").filter(Boolean);
    this.#pairs = parts.map((part) => {
      const [name = "", ...rest] = part.split("=");
      return [unescaped(name), unescaped(rest.join("="))];
    });
  }

  /** Throws if a parameter is repeated or unknown. `_` is always allowed, since scripts add it to bypass caches. */
  allowOnly(names: readonly string[]): void {
    const seen = new Set<string>();
    for (const [name] of this.#pairs) {
      if (name !== "_" && !names.includes(name))
        throw new KvInputError(
          `${JSON.stringify(name)} is not a parameter of this request, which takes ${names.join(", ") || "none"}`,
        );
      if (seen.has(name)) throw new KvInputError(`the parameter ${name} is given twice`);
      seen.add(name);
    }
  }

  bytes(name: string): Uint8Array | null {
    const pair = this.#pairs.find(([each]) => each === name);
    return pair === undefined ? null : Uint8Array.from(pair[1], (byte) => byte.charCodeAt(0));
  }

  text(name: string): string | null {
    const bytes = this.bytes(name);
    try {
      return bytes && utf8.decode(bytes);
    } catch {
      throw new KvInputError(`the parameter ${name} is not percent-encoded UTF-8`);
    }
  }
}

function unescaped(text: string): string {
  return text
    .replaceAll("+", " ")
    .replace(/%([\da-f]{2})/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));
}
