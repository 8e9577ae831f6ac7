// An entry point ends with a list of the other types that its signatures mention, which unnamed-types.ts requires. These
// exports exist for the compiler. The references and API reports leave them out.

import type ts from "typescript-6";

/** The comment above that list. site/api/typedoc-plugin.mjs looks for it too. */
export const HEADING = "/** Types that these signatures mention.";

/** Reports whether an export of an entry point stands below the heading. */
export function isSignatureType({ declarations: [declaration] = [] }: ts.Symbol): boolean {
  return declaration?.getSourceFile().text.slice(0, declaration.end).includes(HEADING) === true;
}
