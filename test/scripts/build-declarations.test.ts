import { expect, it } from "vitest";
import { reachableFrom } from "../../scripts/build/declarations.ts";

const publish = (files: Record<string, string>) =>
  Object.fromEntries(reachableFrom(["index"], (path) => files[path] ?? expect.unreachable(path)));

it("keeps what an entry point mentions, with its comments, and drops the rest with its imports", () => {
  const index = 'export { open as connect } from "./lib/open.ts";\n';
  const imports = 'import type { Options as Given } from "../options.ts";\n';
  const open = `/** Opens it, unlike probe. */
export declare function open(options: Given): Handle;
export declare function open(): Handle;
interface Handle {
}
`;
  const probe = "/** Internal. */\nexport declare function probe(): Secret;\n";
  const options = "export interface Options {\n}\n";
  expect(
    publish({
      index,
      "lib/open": `${imports}import { Secret } from "./secret.ts";\n${probe}${open}export {};\n`,
      options: `export declare const DEFAULTS: Options;\n${options}`,
    }),
  ).toEqual({ index, "lib/open": `${imports}${open}export {};\n`, options });
});

it.each([
  'export * from "./all.ts";\n',
  'export * as all from "./all.ts";\n',
  'import * as all from "./all.ts";\nexport { all };\n',
])("keeps a whole module after %j", (index) => {
  const all = "export declare const a: 1;\nexport declare class B {\n}\n";
  expect(publish({ index, all })).toEqual({ index, all });
});

it("keeps an import without names, and the libraries that its module asks for", () => {
  const index = 'import "./dispose.ts";\nexport { Readable } from "node:stream";\n';
  const reference = '/// <reference lib="esnext.disposable" />\n';
  expect(
    publish({ index, dispose: `${reference}export declare const a: 1;\nexport {};\n` }),
  ).toEqual({ index, dispose: `${reference}export {};\n` });
});

it("keeps the global declarations of a module that it needs", () => {
  const index = 'export { key } from "./key.ts";\n';
  const key = "declare global {\n  var id: 1;\n}\nexport declare const key: typeof id;\n";
  expect(publish({ index, key })).toEqual({ index, key });
});

it("refuses an import within a type, which it would not follow", () => {
  expect(() => publish({ index: 'export declare const a: import("./b.ts").B;\n' })).toThrow(
    /import this type by name: .*b\.ts/,
  );
});
