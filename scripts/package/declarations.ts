// A project that emits declarations, as every library does, can export any value that it gets from the package.

import { join } from "node:path";
import { unnamedTypes } from "../api/unnamed-types.ts";
import type { Target } from "./attempts.ts";

export const declarations: Target = {
  name: "declarations",
  async *run({ folder }) {
    const lines = unnamedTypes(join(folder, "../node_modules/goroutine-kit")).map(
      ({ entryPoint, condition, name, place }) =>
        `${entryPoint} (${condition}) does not export ${name}, which ${place} mentions`,
    );
    yield {
      name: "each entry point exports the types that its signatures mention",
      passed: lines.length === 0,
      output: lines.join("\n"),
    };
  },
};
