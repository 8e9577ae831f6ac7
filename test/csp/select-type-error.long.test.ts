// What the compiler tells a user who forgets `recv` in a select.

import { join } from "node:path";
import { expect, it } from "vitest";
import { ROOT } from "../../src/tools/root.ts";
import { runSync } from "../run-program.ts";
import { folderWith } from "../temporary-folder.ts";

it("the first line of the error for a bare channel names the remedy", () => {
  const compilerOptions = {
    paths: { "goroutine-kit": [join(ROOT, "src/index.ts")] },
    typeRoots: [join(ROOT, "node_modules/@types")],
    noEmit: true,
  };
  const folder = folderWith({
    "tsconfig.json": JSON.stringify({ extends: join(ROOT, "tsconfig.base.json"), compilerOptions }),
    "guess.mts": `import { after, background, select, trySelect } from "goroutine-kit";
      await select({ late: after(10) });
      await select({ done: background().done() });
      trySelect([after(10)]);`,
  });
  const tsc = join(ROOT, "node_modules/typescript/bin/tsc");
  const { stdout } = runSync(process.execPath, [tsc, "-p", folder]);
  expect(stdout.match(/error TS.*/g)).toEqual(
    new Array(3).fill(expect.stringContaining("write recv(channel)")),
  );
});
