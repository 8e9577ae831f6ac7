/**
 * The URL of the playground: `#example=philosophers` for a built-in program, `#code=...` for the reader's own in
 * compressed form, both optionally with `&seed=7` and `&preempt`.
 * `&lesson=tutorial-4` names the text above the program, unless that has the id of the example.
 */

import { streamOf } from "../../src/testing/schedules/schedule.ts";

export interface Shared {
  /** The id of a built-in program; empty if `code` is the program. */
  readonly example: string;
  readonly code: string;
  readonly seed: number;
  /** The id of the step of the tutorial, or of the exercise, that the reader is working on. */
  readonly lesson?: string;
  readonly preempts?: boolean;
}

export const PREEMPTS = "&preempt";

export async function toHash({ example, code, seed, lesson, preempts }: Shared): Promise<string> {
  const what = example === "" ? `code=${await pack(code)}` : `example=${example}`;
  const step = lesson && lesson !== example ? `&lesson=${lesson}` : "";
  return `#${what}${step}${seed === 0 ? "" : `&seed=${seed}`}${preempts ? PREEMPTS : ""}`;
}

const LARGEST_SEED = 0xffff_ffff;

/**
 * Decodes a URL; undefined if it names no program.
 *
 * @throws {Error} (as a rejection) with a sentence for the reader, if the link is damaged.
 */
export async function fromHash(hash: string): Promise<Shared | undefined> {
  const fields = new URLSearchParams(hash.slice(1));
  if (!fields.has("example") && !fields.has("code")) return undefined;
  const [example, digits] = [fields.get("example") ?? "", fields.get("seed") ?? "0"];
  const seed = Number(digits);
  if (!/^\d+$/.test(digits) || streamOf(seed) > LARGEST_SEED) {
    throw new Error(
      `The seed in this link is "${digits}", not a whole number from 0 to ${LARGEST_SEED} or a seed that the playground has listed.`,
    );
  }
  const lesson = fields.get("lesson");
  const settings = {
    seed,
    ...(lesson && { lesson }),
    ...(fields.has("preempt") && { preempts: true }),
  };
  if (example !== "") return { example, code: "", ...settings };
  const code = await unpack(fields.get("code") ?? "").catch((cause: unknown) => {
    throw new Error(
      "This link is truncated or damaged. Ask for the whole link, or choose a program above.",
      { cause },
    );
  });
  return { example, code, ...settings };
}

async function pack(text: string): Promise<string> {
  const bytes = await through(new TextEncoder().encode(text), new CompressionStream("deflate-raw"));
  const binary = Array.from(bytes, (byte) => String.fromCharCode(byte)).join("");
  // Use the URL-safe alphabet of base64.
  return btoa(binary).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

async function unpack(packed: string): Promise<string> {
  const binary = atob(packed.replaceAll("-", "+").replaceAll("_", "/"));
  const bytes = Uint8Array.from(binary, (character) => character.charCodeAt(0));
  return new TextDecoder().decode(await through(bytes, new DecompressionStream("deflate-raw")));
}

async function through(
  bytes: Uint8Array<ArrayBuffer>,
  transform: GenericTransformStream,
): Promise<Uint8Array> {
  const stream = new Blob([bytes]).stream().pipeThrough(transform);
  return new Uint8Array(await new Response(stream).arrayBuffer());
}
