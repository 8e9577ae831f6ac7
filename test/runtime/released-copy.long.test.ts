// This copy of the package beside the release ed46f53, whose sources come from git.

import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { anotherCopy, describeBeside } from "./copies.ts";

const folder = mkdtempSync(join(tmpdir(), "goroutine-kit-release-"));
try {
  const input = execFileSync("git", ["archive", "ed46f53", "src"], { maxBuffer: 1 << 30 });
  execFileSync("tar", ["-xf", "-"], { cwd: folder, input });
  describeBeside(await anotherCopy(folder));
} finally {
  rmSync(folder, { recursive: true });
}
