/**
 * Escapes text for the terminal, CSV, Markdown and XML; benchmark/report/latex-text.ts does so for LaTeX. The names of
 * a user's files appear in every report, and may contain any character.
 *
 * Invariant: the reader of a format sees the text, and never markup or a formula. Only CSV keeps control characters.
 */

/** Control characters, overrides of the writing direction, and the code points that XML forbids. */
const UNPRINTABLE = /[\p{Control}\p{Surrogate}\u202a-\u202e\u2066-\u2069\ufffe\uffff]/gu;

/** Returns the text on one line. Tabs and line breaks become spaces, and what cannot be printed becomes U+FFFD. */
export function printable(text: string): string {
  return text.replace(/\r\n|[\t-\r\u2028\u2029]/g, " ").replace(UNPRINTABLE, "\ufffd");
}

/**
 * A spreadsheet takes a cell that starts like this for a formula, even in quotes. Some accept the full-width signs too.
 */
const FORMULA = /^(?:[\t\r\n]|\s*[=+\-@＝＋－＠])/;

/** Returns a field of a CSV file. An apostrophe goes before text that looks like a formula, but not before a number. */
export function csvField(value: number | string = ""): string {
  if (typeof value === "number") return `${value}`;
  const text = FORMULA.test(value) ? `'${value}` : value;
  // Spreadsheets offer to split at semicolons and tabs as well.
  return /[",;\t\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

/** The markup of CommonMark, GitHub's tables and bare links, and pandoc's formulas, citations and superscripts. */
const INLINE_MARKUP = /[\\`*_[\]<>&|~$@]|\^(?=\S*\^)|:(?=\/\/)|(?<=www)\./gi;

/** Returns Markdown for text within a line, such as a table cell. */
export function markdownText(text: string): string {
  return printable(text).replace(INLINE_MARKUP, "\\$&");
}

/** Returns Markdown for a whole line, whose first characters could otherwise start a heading or a list. */
export function markdownLine(text: string): string {
  return markdownText(text)
    .trim()
    .replace(/^[#+=-]|(?<=^\d+)[.)](?= |$)/, "\\$&");
}

/** Returns a code span, whose fence is longer than any run of backticks within it. */
export function markdownCode(text: string): string {
  const runs = text.match(/`+/g) ?? [];
  const fence = "`".repeat(1 + Math.max(1, ...runs.map(({ length }) => length)));
  return `${fence} ${printable(text)} ${fence}`;
}

/** Escapes the content of an element or of an attribute in double quotes, in HTML or XML. It may have several lines. */
export function escapeHtml(text: string): string {
  return text
    .replaceAll("&", "&amp;")
    .replaceAll("<", "&lt;")
    .replaceAll(">", "&gt;")
    .replaceAll('"', "&quot;");
}
