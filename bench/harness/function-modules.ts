/**
 * Compiles a file of functions and the reader's modules that it imports, one by one, for function-loader.ts. They may use
 * what only a bundler understands, such as an enum, an import without its extension, or JSON without an attribute.
 */

import { existsSync, readFileSync, realpathSync, writeFileSync } from "node:fs";
import { join, resolve, sep } from "node:path";
import { pathToFileURL } from "node:url";
import { type Loader, type Plugin, transform } from "esbuild";
import { parseSync } from "oxc-parser";
import { ROOT } from "../../src/tools/root.ts";
import { callerFolder } from "../build.ts";
import { bundle, exportsOf, LIBRARY } from "./bundle.ts";
import { entryPoints } from "./compile.ts";
import type { Module, Modules } from "./function-loader.ts";

/** Marks the URL of a data file that is imported like a script. */
const AS_SCRIPT = "?script";
const WITH_REQUIRE = {
  banner: `import.meta.require = globalThis.process.getBuiltinModule("node:module").createRequire(import.meta.url);`,
  define: { require: "import.meta.require" },
};

/**
 * Rejects with the compiler's errors. If `root` is the checkout of a commit, its modules get the URLs of the working
 * tree's, and so read the same data.
 */
export async function compileFunctions(file: string, root: string = ROOT): Promise<Modules> {
  const urlOf = (path: string): string =>
    pathToFileURL(path.replace(join(root, sep), () => join(ROOT, sep))).href;
  const entries = new Map(entryPoints().map(({ path, name }) => [join(root, path), name]));
  const entry = realpathSync(file);
  const paths = new Map([[urlOf(entry), entry]]);
  const imports = new Map<string, Record<string, string>>();
  const recorder: Plugin = {
    name: "imports",
    setup: (bundler) =>
      bundler.onResolve({ filter: /./ }, async (args) => {
        const { path, importer, kind, resolveDir } = args;
        if (args.pluginData || kind === "entry-point") return undefined;
        if (LIBRARY.test(path)) return { external: true };
        const found = await bundler.resolve(path, { kind, resolveDir, pluginData: true });
        if (found.external || found.namespace !== "file") return undefined;
        // The library must come from the measured build, even if it is imported by the path of its source.
        const name = entries.get(found.path.replace(/\.js$/, ".ts"));
        const isOwn = !name && !found.path.includes(`${sep}node_modules${sep}`);
        const isPlain = kind !== "require-call" && !args.with["type"];
        const isScript = isOwn && isPlain && /\.(json|txt)$/.test(found.path);
        const url = name ?? urlOf(found.path) + (isScript ? AS_SCRIPT : found.suffix);
        imports.getOrInsert(importer, {})[isPlain ? path : `other ${path}`] = url;
        if (isOwn) paths.set(url, found.path);
        return isOwn ? undefined : { external: true };
      }),
  };
  const options = { plugins: [recorder], conditions: [], nodePaths: [join(ROOT, "node_modules")] };
  const { metafile } = await bundle(entry, { ...options, target: "esnext", write: false });
  const formats = new Map(
    Object.entries(metafile.inputs).map(([path, each]) => [resolve(path), each.format]),
  );
  // The plug-in is not asked about the files that match an import with a template.
  const recorded = new Set(paths.values());
  for (const path of formats.keys())
    if (!recorded.has(path) && existsSync(path)) paths.set(urlOf(path), path);
  const own: Record<string, Module> = {};
  for (const [url, path] of paths) {
    const compiled = await compile(url, path, formats.get(path) === "cjs");
    own[url] = { ...compiled, imports: imports.get(path) ?? {} };
  }
  // Node finds only some of the exports of a CommonJS module, but takes this hint.
  for (const { format, source, imports } of Object.values(own))
    for (const [specifier, name] of format === "module" ? importedNames(source) : []) {
      const target = own[imports[specifier] ?? ""];
      if (target?.format === "commonjs") target.source += `\n0 && (exports["${name}"] = 0);`;
    }
  return { entry: urlOf(entry), own };
}

async function compile(
  url: string,
  path: string,
  isCommonJs: boolean,
): Promise<Omit<Module, "imports">> {
  const text = readFileSync(path, "utf8");
  const kind = /\.[cm]?(\w+)$/.exec(path)?.[1]?.toLowerCase().replace("txt", "text") ?? "js";
  if (kind === "json" && !url.endsWith(AS_SCRIPT)) return { format: "json", source: text };
  const { code, map } = await transform(kind === "ts" ? await withTypesMarked(path, text) : text, {
    loader: kind as Loader,
    sourcemap: true,
    sourcesContent: false,
    ...(isCommonJs ? { format: "cjs" } : WITH_REQUIRE),
    ...(url.endsWith(AS_SCRIPT) && { format: "esm" }),
  });
  return { format: isCommonJs ? "commonjs" : "module", source: code, map };
}

/** Inserts `type` where a module passes on another's type, which the compiler cannot see from that module alone. */
async function withTypesMarked(path: string, text: string): Promise<string> {
  const passed = parseSync("module.ts", text)
    .module.staticExports.flatMap(({ entries }) => entries)
    .filter(({ importName, isType }) => importName.name !== null && !isType);
  const values = passed.length > 0 ? await exportsOf(path) : [];
  return passed
    .filter(({ exportName }) => !values.includes(exportName.name ?? ""))
    .sort((a, b) => b.start - a.start)
    .reduce((rest, { start }) => `${rest.slice(0, start)}type ${rest.slice(start)}`, text);
}

/** Returns the named imports of an ES module, each with its specifier. */
function importedNames(source: string): readonly (readonly [string, string])[] {
  const { staticImports, staticExports } = parseSync("module.mjs", source).module;
  return [
    ...staticImports.flatMap(({ moduleRequest, entries }) =>
      entries.map((each) => ({ ...each, moduleRequest })),
    ),
    ...staticExports.flatMap(({ entries }) => entries),
  ].flatMap(({ moduleRequest: from, importName: { name } }) =>
    from && name ? [[from.value, name] as const] : [],
  );
}

/** Returns modules that throw this error, so that it fails only the functions of their version. */
export function failing({ message }: Error): Modules {
  const [entry, source] = [import.meta.url, `throw new Error(${JSON.stringify(message)});`];
  return { entry, own: { [entry]: { format: "module", source, imports: {} } } };
}

/** Returns Node's flags that install the hooks, with the library of `build` or else its sources. They need a script in `folder`. */
export function flagsFor(modules: Modules, folder: string, build?: string): readonly string[] {
  const sourceOf = (path: string): URL => pathToFileURL(join(build ?? ROOT, path));
  const library = entryPoints().map(({ name, path }) => [name, build ? name : sourceOf(path)]);
  const loader = sourceOf(`bench/harness/function-loader.${build ? "js" : "ts"}`);
  const [from, args] = [
    JSON.stringify(loader),
    JSON.stringify([modules, Object.fromEntries(library), callerFolder()]),
  ];
  const script = join(folder, build ? "built.mjs" : "sources.mjs");
  writeFileSync(script, `import { install } from ${from};\ninstall(...${args});\n`);
  return ["--require", script];
}
