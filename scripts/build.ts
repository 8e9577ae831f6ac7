// Builds the published files into dist: ES modules with types, the examples, and in dist/commonjs the same
// modules for `require`. The CommonJS build translates each file of dist on its own, so both builds have the
// same files and types. TypeScript translates them, since it exports plain properties; esbuild exports getters, which
// make each use of an import a call. `import()` is kept, since it can also load ES modules.

import { mkdir, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { transform } from "esbuild";
import { runCommand } from "./command.ts";

const folder = "dist/commonjs";
/** The input of the translation. */
const staged = "dist/staged";

await rm("dist", { recursive: true, force: true });
await compile("tsconfig.build.json");
await compile("tsconfig.examples.json");

const library = (await readdir("dist", { recursive: true })).filter(
  (path) => !/^(cli|examples|measure|metrics|tools)\b/.test(path),
);
const modules = library.filter((path) => path.endsWith(".js"));
await copy(
  library.filter((path) => path.endsWith(".d.ts")),
  "dist",
  folder,
  (text) => text,
);
await copy(modules, "dist", staged, withoutImportMeta);
for (const each of [staged, folder])
  await writeFile(join(each, "package.json"), '{ "type": "commonjs" }\n');
const compilerOptions = {
  allowJs: true,
  noCheck: true,
  module: "node16",
  target: "es2022",
  types: [],
  outDir: "../commonjs",
};
await writeFile(join(staged, "tsconfig.json"), JSON.stringify({ compilerOptions }));
await compile(staged);
await rm(staged, { recursive: true });
await copy(modules, folder, folder, withoutPlaceholders);

async function compile(project: string): Promise<void> {
  const { passed, output } = await runCommand(["tsc", "-p", project]);
  if (passed) return;
  console.error(output);
  process.exit(1);
}

async function copy(
  paths: readonly string[],
  from: string,
  to: string,
  change: (text: string) => string | Promise<string>,
): Promise<void> {
  await Promise.all(
    paths.map(async (path) => {
      const text = await change(await readFile(join(from, path), "utf8"));
      await mkdir(dirname(join(to, path)), { recursive: true });
      await writeFile(join(to, path), text);
    }),
  );
}

async function withoutImportMeta(text: string): Promise<string> {
  const { code } = await transform(text, {
    target: "es2022",
    define: { "import.meta.url": "thisFile" },
    banner: text.includes("import.meta.url")
      ? 'var thisFile = typeof __filename === "string" ? __filename : undefined;'
      : "",
  });
  return code;
}

/** Removes `exports.a = void 0`, which only import cycles need. V8 reads an export more slowly once it is redefined. */
function withoutPlaceholders(text: string): string {
  return text.replace(/^(exports\.[\w$]+ = )+void 0;\r?\n/gm, "");
}
