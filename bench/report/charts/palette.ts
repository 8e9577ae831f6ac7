/** The palette as CSS. Charts refer to colours by name, and the page defines them. */

import { type Colour, PALETTE } from "../../../src/tools/palette.ts";

export { PALETTE };

export type ColourName = keyof typeof PALETTE;

/** The CSS expression for a colour. */
export function colour(name: ColourName): string {
  return `var(--${name})`;
}

function declarations(theme: keyof Colour): string {
  return Object.entries(PALETTE)
    .map(([name, { [theme]: value }]) => `--${name}:${value}`)
    .join(";");
}

/** The CSS that defines the colours for the reader's colour scheme. */
export const PALETTE_CSS =
  `:root{color-scheme:light dark;${declarations("light")}}` +
  `@media (prefers-color-scheme:dark){:root{${declarations("dark")}}}`;
