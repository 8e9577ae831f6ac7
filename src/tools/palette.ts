/**
 * The colours of pages and charts, in light and dark mode.
 *
 * Colours that must be told apart (the two styles, ours and other libraries) also differ in lightness. Each has a
 * contrast of at least 3:1 with the background, as WCAG requires of graphics.
 */

export interface Colour {
  readonly light: string;
  readonly dark: string;
}

export const PALETTE = {
  paper: { light: "#fdfcfa", dark: "#14161a" },
  ink: { light: "#1d2024", dark: "#e6e7e9" },
  faint: { light: "#5c626a", dark: "#98a0aa" },
  line: { light: "#e3e1dc", dark: "#2c3138" },
  panel: { light: "#f6f4f0", dark: "#1b1e23" },
  go: { light: "#0b62c4", dark: "#71b0ff" },
  threads: { light: "#b8420a", dark: "#ff9a61" },
  language: { light: "#7a4fc0", dark: "#c3a6ff" },
  python: { light: "#8a6400", dark: "#e6c34d" },
  library: { light: "#626c76", dark: "#8d99a6" },
  leader: { light: "#1a7f45", dark: "#56d98a" },
  teal: { light: "#00808f", dark: "#45d3e0" },
  rose: { light: "#d1245a", dark: "#ff7d96" },
  candidate: { light: "#8f5c00", dark: "#f0c04a" },
  keyword: { light: "#9b2393", dark: "#ff9df0" },
  string: { light: "#0a6e3d", dark: "#8fdda9" },
  number: { light: "#0b62c4", dark: "#8ec7ff" },
} as const satisfies Readonly<Record<string, Colour>>;
