/** The entry points of the package, for a copy of `src` that is compiled file by file. */

type Exports = Readonly<
  Record<string, string | { readonly node: string; readonly default: string }>
>;

/**
 * Rewrites the field `exports` of the published package.json, so that it points into the copy of `src`.
 *
 * @param hasSource reports whether the copy has a source file. Up to 0.8.0, each entry point's source had the path
 *   under which it is published, so that is used for one that the copy lacks.
 */
export function sourceExports(
  { exports }: { readonly exports: Exports },
  hasSource: (path: string) => boolean = () => true,
): Exports {
  const entries = Object.entries(exports).map(([subpath, target]) => {
    if (typeof target === "string") return [subpath, target];
    const current = target.default.replace("./dist/modules/", "./src/");
    const isCurrent = hasSource(current.replace(/\.js$/, ".ts"));
    return [subpath, isCurrent ? current : target.node.replace("./dist/", "./src/")];
  });
  return Object.fromEntries(entries) as Exports;
}
