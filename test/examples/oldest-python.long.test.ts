// The examples on the oldest supported Python, which only `.ci/run --all` installs.

import { expect, it } from "vitest";
import { ROOT, readText } from "../../src/tools/root.ts";
import { runSync } from "../run-program.ts";

const oldestPython = process.env["PYTHON_OLDEST"] ?? "";

it.skipIf(oldestPython === "")(
  "catches a future's timeout on the oldest Python, where it is not the built-in TimeoutError",
  () => {
    const path = `${ROOT}/examples/16-timeout-and-cancellation/timeout-and-cancellation`;
    const { stdout } = runSync(oldestPython, [`${path}.py`], {
      timeout: 20_000,
    });
    expect(stdout).toBe(readText(`${path}.out`));
  },
);
