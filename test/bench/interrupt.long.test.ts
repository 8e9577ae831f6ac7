// Ctrl-C in a terminal, which signals the whole process group. That includes any compiler that the command has
// started, as it may in the first run in a clone.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import manifest from "../../package.json" with { type: "json" };
import { ROOT } from "../../src/tools/root.ts";
import { folderWith } from "../temporary-folder.ts";

it.skipIf(process.platform === "win32").each([
  ["bench", "everyday/limit,map-small,map-signals", /^Results: .*\nCharts: /m],
  ["start", "weight/bundle-go,elections", /^Report: /m],
] as const)(
  "%s names its results after the first row",
  { timeout: 240_000 },
  async (script, rows, ending) => {
    const TMPDIR = folderWith({});
    const args = [
      ...manifest.scripts[script].split(" ").slice(1),
      "--only",
      rows,
      "--rounds",
      "2",
      "--out",
      join(TMPDIR, "out"),
    ];
    const child = spawn(process.execPath, args, {
      cwd: ROOT,
      env: { ...process.env, TMPDIR },
      detached: true,
    });
    onTestFinished(() => void child.kill("SIGKILL"));
    let [out, err] = ["", ""];
    child.stderr.on("data", (text) => (err += text));
    child.stdout.on("data", (text) => {
      if (!out.includes("is better") && `${out}${text}`.includes("is better"))
        process.kill(-Number(child.pid), "SIGINT");
      out += text;
    });
    const [status] = await once(child, "close");
    expect(status, err).toBe(130);
    expect(out).toMatch(ending);
  },
);
