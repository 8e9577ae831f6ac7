/** Resolves an import through the `paths` and the `baseUrl` of tsconfig.json, as tsx does. */

import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, resolve } from "node:path";
import { runInNewContext } from "node:vm";
import { attempt } from "../../runtime/platform/host.ts";
import { findSource } from "../compiler/resolution.ts";
import { readUserText } from "../root.ts";

interface Config {
  readonly extends?: string | readonly string[];
  readonly compilerOptions?: { readonly baseUrl?: string; readonly paths?: Paths };
}

type Paths = Readonly<Record<string, readonly string[]>>;

interface Mapping {
  /** Absolute. */
  readonly baseUrl?: string;
  readonly paths?: Paths;
  /** The folder of the file that has the `paths`. */
  readonly home?: string;
}

/** Returns the file that `name` stands for in `importer`, if a valid tsconfig.json maps it. */
export function mappedByTsconfig(name: string, importer: string): string | undefined {
  const config = nearestConfig(dirname(importer));
  if (config === undefined || name.startsWith(".")) return undefined;
  return attempt(() => {
    const { baseUrl, paths = {}, home = "" } = mappingOf(config);
    const targets = Object.entries(paths).flatMap(([pattern, all]) => {
      const parts = pattern.split("*").map((part) => RegExp.escape(part));
      const match = new RegExp(`^${parts.join("(.*)")}$`).exec(name);
      return match ? all.map((each) => each.replace("*", () => match[1] ?? "")) : [];
    });
    return [...targets, ...(baseUrl === undefined ? [] : [name])]
      .map((target) => findSource(`./${target}`, join(baseUrl ?? home, "tsconfig.json")))
      .find((file) => file !== undefined);
  });
}

function nearestConfig(folder: string): string | undefined {
  const path = join(folder, "tsconfig.json");
  if (existsSync(path)) return path;
  return dirname(folder) === folder ? undefined : nearestConfig(dirname(folder));
}

function mappingOf(path: string): Mapping {
  // The file may have comments and trailing commas, which JavaScript allows and JSON does not.
  const config = runInNewContext(`(${readUserText(path)}\n)`) as Config;
  const { baseUrl, paths } = config.compilerOptions ?? {};
  const inherited = [config.extends ?? []]
    .flat()
    .map((name) => attempt(() => mappingOf(createRequire(path).resolve(name))));
  return Object.assign(
    {},
    ...inherited,
    baseUrl !== undefined && { baseUrl: resolve(dirname(path), baseUrl) },
    paths !== undefined && { paths, home: dirname(path) },
  );
}
