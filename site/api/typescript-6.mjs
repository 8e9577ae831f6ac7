// Gives typedoc a compiler that it supports. TypeScript 7 has no JavaScript API, so imports of "typescript"
// in this process load version 6, which is installed under another name.

import { registerHooks } from "node:module";

registerHooks({
  resolve: (specifier, context, next) =>
    next(specifier === "typescript" ? "typescript-6" : specifier, context),
});
