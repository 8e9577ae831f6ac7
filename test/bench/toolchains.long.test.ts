/** Languages that are missing, old, only a placeholder, or cannot build a program. */

import { chmodSync, existsSync } from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect, it, vi } from "vitest";
import {
  builtWithGo,
  findFreePython,
  findPython,
  NO_FREE_PYTHON,
  NO_GO,
  NO_PYTHON,
} from "../../bench/build.ts";
import { buildGoDriver } from "../../bench/suites/small-raft/go.ts";
import { folderWith } from "../temporary-folder.ts";

afterEach(() => void vi.unstubAllEnvs());

/** Leaves only these shell scripts on the PATH. */
function install(scripts: Readonly<Record<string, string>>): void {
  const files = Object.entries(scripts).map(([name, line]) => [name, `#!/bin/sh\n${line}\n`]);
  const folder = folderWith(Object.fromEntries(files));
  for (const name of Object.keys(scripts)) chmodSync(join(folder, name), 0o755);
  vi.stubEnv("PATH", folder);
}

describe.skipIf(process.platform === "win32")("a toolchain", () => {
  it.each([
    [{}, NO_PYTHON],
    [{ python3: "exit 49" }, NO_PYTHON],
    [{ python3: "echo Python 3.8.10" }, NO_PYTHON],
    [
      { python3: "exit 49", python: "echo Python 3.12.1" },
      { command: ["python", "-B", "a.py"], version: "3.12.1" },
    ],
    [
      { python3: '[ "$1" = -c ] && echo unoptimised || echo Python 3.11.7' },
      { command: ["python3", "-B", "a.py"], version: "3.11.7", isUnoptimised: true },
    ],
  ])("of Python with %j is %j", async (scripts, expected) => {
    install(scripts);
    expect(await findPython("a.py")).toEqual(expected);
  });

  it.each([
    [{ python3: "exit 1" }, "", NO_FREE_PYTHON],
    [{ "python3.13t": "echo 3.13.2", "python3.14t": "echo 3.14.0" }, "", { version: "3.14.0" }],
    [
      { own: "echo 3.15.0", "python3.14t": "echo 3.14.0" },
      "own",
      { command: ["own", "-B", "a.py"] },
    ],
    [{ own: "true" }, "own", { kind: "failed", reason: expect.stringContaining("but got own") }],
  ])(
    "of free-threaded Python with %j and the setting %j is %j",
    async (scripts, setting, expected) => {
      install(scripts);
      vi.stubEnv("FREE_THREADED_PYTHON", setting);
      expect(await findFreePython("a.py")).toMatchObject(expected);
    },
  );

  it.each([
    [{}, NO_GO],
    [{ go: "echo go version go1.18.1 linux/amd64" }, NO_GO],
    [{ go: "echo go version go1.26.0 linux/amd64" }, { kind: "failed", reason: "syntax error" }],
  ])("of Go with %j and a build that fails is %j", async (scripts, expected) => {
    install(scripts);
    expect(await builtWithGo(() => Promise.reject(new Error("syntax error")))).toEqual(expected);
  });

  it("is stopped in the middle of a build", async () => {
    const folder = folderWith({});
    install({ go: `echo > "${folder}/begun"; exec /bin/sleep 600` });
    const controller = new AbortController();
    const built = buildGoDriver(folder, { signal: controller.signal });
    await expect.poll(() => existsSync(join(folder, "begun")), { timeout: 20_000 }).toBe(true);
    controller.abort();
    await expect(built).rejects.toMatchObject({ name: "AbortError" });
  });
});
