import { existsSync, statSync } from "node:fs";
import { dirname, resolve } from "node:path";

/** Resolves a relative import as TypeScript does. Returns undefined for anything but a source file. */
export function findSource(name: string, importer: string): string | undefined {
  if (!name.startsWith(".")) return undefined;
  const path = resolve(dirname(importer), name);
  const completed = [".ts", ".js", "/index.ts", "/index.js"].map((end) => resolve(path + end));
  return [path.replace(/\.(m?)js$/, ".$1ts"), path, ...completed].find(
    (file) => /\.m?[jt]s$/i.test(file) && existsSync(file) && statSync(file).isFile(),
  );
}
