// A project that emits declarations, as every library does, can export any value that it gets from the package.

import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { unnamedTypes } from "../api/unnamed-types.ts";
import { attempt, type Target } from "./attempts.ts";

/** Confirms that the compiler finds these names. It imports no other entry point, which could supply them. */
const PROGRAM = `import { sharedChan } from "goroutine-kit/parallel";
import { tick } from "goroutine-kit/time";
export const nextJob = () => sharedChan<string>(8).recvOk();
export const seconds = tick(1000);
`;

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
    for (const file of ["exports.mts", "exports.cts"]) {
      await writeFile(join(folder, file), PROGRAM);
      const options = ["--declaration", "--strict", "--skipLibCheck", "--module", "nodenext"];
      const tsc = ["node", "../node_modules/typescript/bin/tsc", ...options, file];
      yield await attempt(`emitted for ${file}`, folder, tsc);
    }
  },
};
