/** Lets a user's program call the helpers of the tool that runs it. Every line keeps its number. */

import { type Token, tokenize } from "./sucrase.ts";

/**
 * The name under which a program expects its helpers. Their method `loop` is the guard of
 * supervisor/loop-guard.ts.
 */
export const HELPERS = "__helpers";

/**
 * Begins the condition of each loop with a call of the guard, and takes `import.meta` from the
 * expression `ownerOfMeta`.
 */
export function addHelpers(source: string, ownerOfMeta: string): string {
  const tokens = tokenize(source);
  const typeAt = (at: number) => tokens[at]?.type;
  /** The open brackets of any kind. A `for` awaits its condition until its first semicolon. */
  const open: { awaitsCondition: boolean }[] = [];
  const rewrite = ({ type, text }: Token, at: number): string => {
    const opensHeadOf = (loop: string) => type === "(" && typeAt(at - 1) === loop;
    if (["(", "[", "{", "${"].includes(type)) open.push({ awaitsCondition: opensHeadOf("for") });
    if ([")", "]", "}"].includes(type)) open.pop();
    if (opensHeadOf("while")) return `(${HELPERS}.loop(), `;
    const bracket = open.at(-1);
    if (type === ";" && bracket?.awaitsCondition) {
      bracket.awaitsCondition = false;
      return `;${HELPERS}.loop()${typeAt(at + 1) === ";" ? "" : ","}`;
    }
    const hasMember = typeAt(at + 1) === "." && typeAt(at + 2) === "name";
    return text === "import" && hasMember && typeAt(at - 1) !== "." ? ownerOfMeta : text;
  };
  return tokens
    .map((token, at) => source.slice(tokens[at - 1]?.end ?? 0, token.start) + rewrite(token, at))
    .join("");
}
