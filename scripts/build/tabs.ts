// Indents the published code with tabs, which saves 0.2 MB and keeps it readable.

import { parseSync, type Span, Visitor } from "oxc-parser";

/** `code` must be esbuild's output, in which only a template literal can continue a string on the next line. */
export function withTabs(code: string): string {
  const texts: Span[] = [];
  if (code.includes("`"))
    new Visitor({ TemplateElement: (text) => void texts.push(text) }).visit(
      parseSync("module.js", code).program,
    );
  return code.replace(/(?<=\n)(?: {2})+/g, (spaces, at: number) =>
    texts.some(({ start, end }) => start <= at && at < end)
      ? spaces
      : "\t".repeat(spaces.length / 2),
  );
}

/** The same for the compiler's declarations, which are indented by four spaces. */
export function declarationsWithTabs(text: string): string {
  return text.replace(/^(?: {4})+/gm, (spaces) => "\t".repeat(spaces.length / 4));
}
