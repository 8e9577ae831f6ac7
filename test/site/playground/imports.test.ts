// The structure of the playground's source.

import { expect, it } from "vitest";
import { cycles } from "../../repository/layers.ts";
import { imports, root, sourceFiles } from "../../repository/sources.ts";

it("the playground has no import cycle, not even of types", () => {
  const files = sourceFiles(root, ["site/playground"], [".ts"]);
  expect(files.length).toBeGreaterThan(20);
  expect(cycles(new Map(files.map((file) => [file.path, imports(file)])))).toEqual([]);
});
