/** The entry points of the package, for a copy of `src` that is compiled file by file. */

type Exports = Readonly<Record<string, string | { readonly default: string }>>;

/** Rewrites the field `exports` of the published package.json, so that it points into the copy of `src`. */
export function sourceExports({ exports }: { readonly exports: Exports }): Exports {
  const entries = Object.entries(exports).map(([subpath, target]) => [
    subpath,
    typeof target === "string" ? target : target.default.replace("./dist/modules/", "./src/"),
  ]);
  return Object.fromEntries(entries) as Exports;
}
