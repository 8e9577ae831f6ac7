/**
 * Text as LaTeX that pdflatex compiles without any package.
 *
 * LaTeX's default font has little more than ASCII. Accented Latin letters and Greek ones become commands. Any other
 * character is shown by its code point, through a macro that a document with more fonts can define differently.
 */

import { charactersOf } from "../../cells.ts";
import { printable } from "../../escape.ts";

const MACRO = "\\unicodechar";

/** Returns the lines that must precede `latex`. The macro's second argument is the character itself. */
export function definitionsFor(latex: string): readonly string[] {
  return latex.includes(MACRO) ? [`\\providecommand{${MACRO}}[2]{[U+#1]\\allowbreak}%`] : [];
}

/** The small Greek letters from U+03B1 on, and the capitals from U+0391 on. Those that look Latin have no command. */
const GREEK = {
  945: "alpha beta gamma delta varepsilon zeta eta theta iota kappa lambda mu nu xi o pi rho varsigma sigma tau upsilon varphi chi psi omega",
  913: "A B Gamma Delta E Z H Theta I K Lambda M N Xi O Pi P - Sigma T Upsilon Phi X Psi Omega",
};

const COMMANDS: ReadonlyMap<string, string> = new Map([
  ...Array.from("&%$#_{}", (sign) => [sign, `\\${sign}`] as const),
  ...Object.entries({
    "\\": "\\textbackslash{}",
    "~": "\\textasciitilde{}",
    "^": "\\textasciicircum{}",
    "<": "\\textless{}",
    ">": "\\textgreater{}",
    "|": "\\textbar{}",
    "`": "\\`{}",
    "\u00a0": "~",
    µ: "$\\mu$",
    "≥": "$\\geq$",
    "×": "$\\times$",
    "–": "\\textendash{}",
    "—": "\\textemdash{}",
    "‘": "\\textquoteleft{}",
    "’": "\\textquoteright{}",
    "“": "\\textquotedblleft{}",
    "”": "\\textquotedblright{}",
    ß: "\\ss{}",
    æ: "\\ae{}",
    Æ: "\\AE{}",
    œ: "\\oe{}",
    Œ: "\\OE{}",
    ø: "\\o{}",
    Ø: "\\O{}",
    ł: "\\l{}",
    Ł: "\\L{}",
    ı: "\\i{}",
  }),
  ...Object.entries(GREEK).flatMap(([first, names]) =>
    names
      .split(" ")
      .map(
        (name, i) =>
          [String.fromCodePoint(Number(first) + i), name[1] ? `$\\${name}$` : name] as const,
      ),
  ),
]);

/** The commands for combining marks. The default font has no ogonek. */
const ACCENTS: Readonly<Record<string, string>> = {
  "\u0300": "`",
  "\u0301": "'",
  "\u0302": "^",
  "\u0303": "~",
  "\u0304": "=",
  "\u0306": "u",
  "\u0307": ".",
  "\u0308": '"',
  "\u030a": "r",
  "\u030b": "H",
  "\u030c": "v",
  "\u0323": "d",
  "\u0326": "textcommabelow",
  "\u0327": "c",
};

/** Returns the LaTeX for a character with its marks, or undefined if the default font cannot show it. */
function typeset(character: string): string | undefined {
  const command = COMMANDS.get(character);
  if (command !== undefined) return command;
  if (/^[ -~]$/.test(character)) return character;
  const [, letter, mark = ""] = /^([a-zA-Z])(.)$/u.exec(character.normalize("NFD")) ?? [];
  const accent = ACCENTS[mark];
  return accent && `\\${accent}{${letter === "i" && mark < "\u0323" ? "\\i" : letter}}`;
}

/** Returns the characters with their marks. One that cannot be typeset is split into its code points. */
function piecesOf(text: string): readonly string[] {
  return charactersOf(printable(text).normalize("NFC")).flatMap((character) =>
    typeset(character) === undefined ? Array.from(character) : character,
  );
}

function hexOf(character: string): string {
  return (character.codePointAt(0) as number).toString(16).toUpperCase().padStart(4, "0");
}

export function latexText(text: string): string {
  return (
    piecesOf(text)
      .map((piece) => typeset(piece) ?? `${MACRO}{${hexOf(piece)}}{${piece}}`)
      .join("")
      // These would form ligatures, or shorthands of babel.
      .replace(/-(?=-)|'(?=')|(?<!\\)"(?=[^\\ ])/g, "$&{}")
      // After a line break, these would be its options.
      .replace(/^ *[[*]/, "{$&}")
  );
}

/** Returns the characters that `latexText` puts on the page, with a space wherever a line may break. */
export function shownByLatex(text: string): string {
  // Fitting a table measures each cell many times, and most are plain figures.
  if (/^[ -~µ]*$/.test(text)) return text;
  return piecesOf(text)
    .map((piece) => (typeset(piece) === undefined ? `[U+${hexOf(piece)}] ` : piece))
    .join("");
}

export function latexComment(text: string): string {
  return `% ${printable(text).replace(/ +/g, " ")}`;
}
