// Gives typedoc a compiler that it supports. TypeScript 7 has no JavaScript API, so imports of "typescript"
// in this process load version 6, which is installed under another name.

import { register } from "node:module";

const hook = `export function resolve(specifier, context, next) {
  return next(specifier === "typescript" ? "typescript-6" : specifier, context);
}`;

register(`data:text/javascript,${encodeURIComponent(hook)}`, import.meta.url);
