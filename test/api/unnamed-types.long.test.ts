// The check that each entry point exports the types that its signatures mention, on a package with planted mistakes.

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { unnamedTypes } from "../../scripts/api/unnamed-types.ts";

const TYPES = `
  export interface Result { readonly detail: Detail }
  export interface Detail {}
  export interface Inherited {}
  export interface Secret {}
  export type Alias = number | Wrapped;
  export interface Wrapped {}
  interface Local {}
  type Inlined = { readonly local: Local };
  declare const KEY: unique symbol;
  declare class Base { inherited(): Inherited }
  export declare class Thing<T> extends Base {
    result(value: T): Promise<Result>;
    alias: import("./types.js").Alias;
    inlined(): Inlined;
    protected guarded: Secret;
    [KEY](): Secret;
    /** @internal */
    own: Secret;
  }
  export {};`;

it("finds them through members, bases and aliases, for each entry point and module format", () => {
  const folder = mkdtempSync(join(tmpdir(), "goroutine-kit-unnamed-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const exports = {
    ".": { types: { default: "./all.d.ts", require: "./most.d.ts" } },
    "./thing": { types: { default: "./thing.d.ts", require: "./most.d.ts" } },
  };
  const files = {
    "package.json": JSON.stringify({ name: "planted", exports }),
    "types.d.ts": TYPES,
    "all.d.ts": 'export * from "./types.js";',
    "most.d.ts":
      'export { Thing, Result as Renamed, Inherited, Alias, Wrapped } from "./types.js";',
    "thing.d.ts": 'export { Thing } from "./types.js";',
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const found: Record<string, string[]> = {};
  for (const { entryPoint, condition, name } of unnamedTypes(folder))
    (found[`${condition} ${entryPoint}`] ??= []).push(name);
  expect(found).toEqual({
    "import planted": ["Local"],
    "require planted": ["Detail", "Local"],
    "import planted/thing": ["Result", "Alias", "Inherited", "Detail", "Wrapped", "Local"],
    "require planted/thing": ["Detail", "Local"],
  });
});
