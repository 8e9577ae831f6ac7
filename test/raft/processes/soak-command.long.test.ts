// The command line of `npm run soak:raft`.

import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, it } from "vitest";

it.for([[], ["--forward"]])(
  "--faults N with --only injects N of those faults and no other (%#)",
  { timeout: 120_000 },
  async (more) => {
    const script = fileURLToPath(new URL("../../../scripts/soak-raft.ts", import.meta.url));
    const { stdout } = await promisify(execFile)(process.execPath, [
      "--import",
      "tsx",
      script,
      "--faults=2",
      "--only=kill",
      ...more,
    ]);
    expect(stdout).toMatch(/^1 of 2: kill.*\n2 of 2: kill.*\n2 faults, .* linearizable/);
  },
);
