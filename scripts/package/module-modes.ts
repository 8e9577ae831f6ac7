// The module modes in which TypeScript checks a program that uses the package and its declarations.

import { writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import type { Command } from "../command.ts";

interface Mode {
  readonly name: string;
  readonly module: string;
  readonly moduleResolution?: string;
  /** The file extension of the program, which can decide its module format. */
  readonly ending: "ts" | "cts" | "mts";
  /** Whether Node's types replace those of a browser, as in the configurations of @tsconfig. */
  readonly node?: boolean;
}

const MODES: readonly Mode[] = [
  { name: "commonjs", module: "commonjs", ending: "ts" },
  { name: "node16, require", module: "node16", ending: "cts" },
  { name: "node16, import", module: "node16", ending: "mts" },
  { name: "nodenext, require", module: "nodenext", ending: "cts" },
  { name: "nodenext, import", module: "nodenext", ending: "mts" },
  { name: "bundler", module: "esnext", moduleResolution: "bundler", ending: "mts" },
  { name: "types of Node alone", module: "nodenext", ending: "mts", node: true },
];

/** One mode for each way in which the compiler finds the declarations of an entry point. */
export const RESOLUTIONS: readonly Mode[] = MODES.filter(({ name }) =>
  /^(commonjs|nodenext|bundler)/.test(name),
);

/** Adapts the program to a CommonJS module, which has no top-level await. */
function commonJsOf(program: string): string {
  const imports = /^[\s\S]*^import .*$/m.exec(program)?.[0] ?? "";
  return `${imports}\nexport async function program() {\n${program.slice(imports.length)}\n}\n`;
}

/** The types of Node 26 need a newer compiler than 5.4, so those get the types of an older Node. */
export const OLD_NODE_TYPES = "@old-types/node@npm:@types/node@20";

/** Writes the program and a configuration for each mode, and returns the commands that check it. */
export async function compilers(
  compiler: string,
  folder: string,
  program: string,
  modes: readonly Mode[] = MODES,
): Promise<[mode: string, Command][]> {
  const commands: [string, Command][] = [];
  for (const [index, { name, ending, node, ...module }] of modes.entries()) {
    const file = `program-${index}.${ending}`;
    await writeFile(join(folder, file), ending === "mts" ? program : commonJsOf(program));
    const compilerOptions = {
      ...module,
      target: "es2022",
      lib: ["es2022", "esnext.disposable", ...(node ? [] : ["dom", "dom.iterable"])],
      typeRoots: [
        compiler.startsWith("typescript-5")
          ? "../node_modules/@old-types"
          : resolve("node_modules/@types"),
      ],
      types: node ? ["node"] : [],
      strict: true,
      exactOptionalPropertyTypes: true,
      skipLibCheck: false,
      // Skips only TypeScript's own lib.*.d.ts, which would take most of the time.
      skipDefaultLibCheck: true,
      noEmit: true,
    };
    const settings = `tsconfig-${index}.json`;
    await writeFile(join(folder, settings), JSON.stringify({ compilerOptions, files: [file] }));
    commands.push([name, ["node", `../node_modules/${compiler}/bin/tsc`, "-p", settings]]);
  }
  return commands;
}
