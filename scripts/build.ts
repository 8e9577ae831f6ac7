// Builds the published files into dist: ES modules with types, the examples, and in dist/commonjs the same
// modules for `require`. The CommonJS build translates each file of dist on its own, so both builds have the
// same files and types.

import { mkdir, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { transform } from "esbuild";
import ts from "typescript-6";
import { runCommand } from "./command.ts";

const folder = "dist/commonjs";

await rm("dist", { recursive: true, force: true });
for (const project of ["tsconfig.build.json", "tsconfig.examples.json"]) {
  const { passed, output } = await runCommand(["tsc", "-p", project]);
  if (passed) continue;
  console.error(output);
  process.exit(1);
}
const built = await readdir("dist", { recursive: true });
await Promise.all(built.filter(isPublic).map(translate));
await writeFile(join(folder, "package.json"), '{ "type": "commonjs" }\n');

/** Reports whether a path in dist is a module of the library or its types. */
function isPublic(path: string): boolean {
  return /\.(js|d\.ts)$/.test(path) && !/^(cli|examples)\b/.test(path);
}

async function translate(path: string): Promise<void> {
  const text = await readFile(join("dist", path), "utf8");
  const target = join(folder, path);
  await mkdir(dirname(target), { recursive: true });
  await writeFile(target, path.endsWith(".js") ? await commonJsOf(text) : text);
}

/**
 * Converts an ES module to CommonJS. `import()` is kept, since it can also load ES modules. TypeScript exports plain
 * properties; esbuild exports getters, which make each use of an import a call.
 */
async function commonJsOf(text: string): Promise<string> {
  const { code: module } = await transform(text, {
    target: "es2022",
    define: { "import.meta.url": "thisFile" },
    banner: text.includes("import.meta.url")
      ? 'var thisFile = typeof __filename === "string" ? __filename : undefined;'
      : "",
  });
  const { outputText } = ts.transpileModule(`${module}\nexport {};`, {
    fileName: "module.cts",
    compilerOptions: { module: ts.ModuleKind.Node16, target: ts.ScriptTarget.ES2022 },
  });
  // Only import cycles need these placeholders, and V8 reads an export more slowly once it has been redefined.
  return outputText.replace(/^(exports\.[\w$]+ = )+void 0;\r?\n/gm, "");
}
