// `explore` refuses a program that only tsx can load, and no other. Each case also runs under tsx.

import { execFile } from "node:child_process";
import { dirname } from "node:path";
import { expect, it } from "vitest";
import { sampled } from "../../sample.ts";
import { explore, projectWith } from "./run.ts";

const FILES = {
  "package.json": '{ "name": "shop" }',
  "tsconfig.json": '{ // the base has the paths\n "extends": "./config/base", }',
  "config/base.json": '{ "compilerOptions": { "paths": { "@/*": ["../lib/*"] } } }',
  "legacy.js": 'Object.assign(exports, { word: "ok" });',
  "lib/models.ts": 'export interface Job { id: number }\nexport const word = "ok";',
  "barrel.ts": 'export { Job, word } from "./lib/models";',
  "two-steps.ts": 'import { Job, word } from "./lib/models";\nexport { Job, word };',
  "misspelt.ts": 'export { wrod } from "./lib/models";',
  "tool.ts":
    'export const word = "ok"; if (typeof require !== "undefined" && require.main === module) null!.x;',
};
const IMPORT = 'import { word } from "./lib/models"; word.length;\n';
const AS_MODULE = { "package.json": '{ "type": "module", "name": "shop" }' };

async function run(source: string, files = {}) {
  const path = projectWith({ "p.ts": source, ...FILES, ...files });
  const args = ["--import", import.meta.resolve("tsx"), path];
  const underTsx = new Promise<boolean>((resolve) =>
    execFile(process.execPath, args, { cwd: dirname(path) }, (error) => resolve(error === null)),
  );
  return { ...(await explore(path, "--runs", "2")), passesUnderTsx: await underTsx };
}

const REFUSED: readonly (readonly [source: string, edit: string, files?: object])[] = [
  ['import { word } from "./legacy"; word.length;', 'import all from "./legacy"'],
  ['import { name } from "./package.json"; name.length;', "use all.name"],
  ['import { name } from "./package.json"; name.length;', "from JSON", AS_MODULE],
  ['import { word } from "./barrel"; word.length;', "barrel.ts re-exports the type Job"],
  ['import { word } from "./two-steps"; word.length;', "export { type Job }"],
  ['import { word } from "@/models"; word.length;', 'Import "./lib/models.ts"'],
  [`${IMPORT}try { __dirname.length; } catch {}`, "import.meta.dirname"],
  [`${IMPORT}if (typeof require !== "undefined" && require.main === module) word;`, "meta.main"],
  [`${IMPORT}setTimeout(() => require("./legacy"));`, "Write an import"],
  [
    `${IMPORT}if (typeof module !== "undefined" && require.main === module) word;\nexport const url = () => import.meta.url;`,
    "run the file with node",
  ],
  [`${IMPORT}setTimeout(() => ({ __dirname }));`, "import.meta.dirname"],
  [`${IMPORT}[1].map((module) => module); module.exports = {};`, "uses module"],
  ['import "./old.js";', "old.js uses __dirname", { "old.js": "export const at = __dirname;" }],
];

it.for(sampled(REFUSED, 3))("refuses %s", async ([source, edit, files]) => {
  const { status, err, passesUnderTsx } = await run(source, files);
  expect([status, passesUnderTsx]).toEqual([2, true]);
  expect(err).toContain("only tsx can load");
  expect(err).toContain(edit);
});

const BROKEN: readonly (readonly [source: string, files?: object])[] = [
  ['import { wrod } from "./legacy"; wrod.length;'],
  ['import { nmae } from "./package.json"; nmae.length;'],
  ['import { wrod } from "./misspelt"; wrod.length;'],
  ['import { word } from "@/absent"; word.length;'],
  ['import { word } from "./barrel"; word.length;', AS_MODULE],
  [`${IMPORT}__dirname.length;`, AS_MODULE],
  [`${IMPORT}await __dirname;`],
];

it.for(sampled(BROKEN, 3))("fails %s, as tsx does", async ([source, files]) => {
  expect(await run(source, files)).toMatchObject({ status: 1, passesUnderTsx: false });
});

it.for([
  `${IMPORT}const load = (module?: string) => module ?? { require: 1 }.require; load(); console.log(word);`,
  `${IMPORT}const here = typeof __dirname === "undefined" ? "." : __dirname; console.log(word);`,
  `${IMPORT}if (import.meta.main || require.main === module) console.log(word);`,
  `${IMPORT}for (const module of [{ parent: word }]) console.log(module.parent);`,
  `${IMPORT}if (typeof require === "undefined" || require.main === module) console.log(word);`,
  `${IMPORT}if (typeof require !== "undefined" && require.main === module) console.log(word);\nelse if (import.meta.url) console.log(word);`,
  `${IMPORT}function isMain() { if (typeof require !== "undefined") return require.main === module; return !!import.meta.url; }\nif (isMain()) console.log(word);`,
  'import { word } from "./tool"; console.log(word);',
])("runs %s", async (source) => {
  expect(await run(source)).toMatchObject({ status: 0, out: expect.stringContaining("\n  ok\n") });
});
