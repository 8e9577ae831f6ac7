// src/runtime/platform/README.md lists the platform internals that src uses: no fewer, and no more.

import { readFileSync } from "node:fs";
import { join } from "node:path/posix";
import { expect, it } from "vitest";
import { probes } from "../runtime/platform-internals/probes.ts";
import { root, sourceFiles } from "./sources.ts";

const folder = "src/runtime/platform";

/** The rows of the tables: the names in the first column, and the file in the second. */
const rows = Array.from(
  readFileSync(`${root}/${folder}/README.md`, "utf8").matchAll(/^\| (`.*?) \| \[.*?\]\((.*?)\)/gm),
  ([, cell = "", link = ""]) => ({
    names: Array.from(cell.matchAll(/`(.*?)`/g), ([, name = ""]) => name),
    path: join(folder, link),
  }),
);

/** The usual ways to reach a platform internal. The group is its name. */
const signs = [
  /\w\)?\]?\??\.(_[a-z]\w*)/g,
  /"(_[a-z]\w*)"/g,
  /\b(?:get|readonly) (_\w+)/g,
  /"(k[A-Z]\w+|node:internal[^"]*)"/g,
  /\bprocess\.(binding|reallyExit)\b/g,
];
const symbolByDescription = /description\b[^"\n]*"(\w+)"/g;

/** Returns the names of the platform internals that `code` seems to use. */
function internalNames(code: string): string[] {
  const seeksSymbols = code.includes("getOwnPropertySymbols");
  const usual = seeksSymbols ? [...signs, symbolByDescription] : signs;
  const names = usual.flatMap((sign) => Array.from(code.matchAll(sign), ([, name = ""]) => name));
  return seeksSymbols && names.length === 0 ? ["getOwnPropertySymbols"] : names;
}

const codeByPath = new Map(
  sourceFiles(root, ["src"]).map(({ path, text }) => [
    path,
    text.replace(/^\s*(\/\/|\/?\*).*$/gm, ""),
  ]),
);

it("each listed name is in the code of its file", () => {
  const gone = rows.flatMap(({ names, path }) =>
    names.filter((name) => !codeByPath.get(path)?.includes(name)).map((name) => `${path}: ${name}`),
  );
  expect(gone).toEqual([]);
});

it("each internal name in src is listed for its file", () => {
  const unlisted = [...codeByPath].flatMap(([path, code]) => {
    const listed = rows.filter((row) => row.path === path).flatMap(({ names }) => names);
    return internalNames(code)
      .filter((name) => !listed.includes(name))
      .map((name) => `${path}: ${name}`);
  });
  expect(unlisted).toEqual([]);
});

it("each row has a probe", () => {
  expect(rows.map(({ names }) => names[0] ?? "").sort()).toEqual(Object.keys(probes).sort());
});

it.each([
  ["process._getActiveHandles()", "_getActiveHandles"],
  ["(timer as Timer)?._onTimeout", "_onTimeout"],
  [`Reflect.get(stream, "_readableState")`, "_readableState"],
  [`Object.getOwnPropertySymbols(o).find((s) => s.description === "events")`, "events"],
  [`String(key).includes("kState")`, "kState"],
  ["Object.getOwnPropertySymbols(worker)[0]", "getOwnPropertySymbols"],
])("%s counts as internal", (code, name) => {
  expect(internalNames(code)).toEqual([name]);
});
