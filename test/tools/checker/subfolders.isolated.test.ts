import { execFileSync } from "node:child_process";
import {
  chmodSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { copyReadable } from "../../../src/tools/checker/remote/old-files/subfolders.ts";
import { folderWith } from "../../temporary-folder.ts";

describe.skipIf(process.platform === "win32")("a copy of a user's folder", () => {
  const copyOf = async (folder: string, signal: AbortSignal) => {
    const copy = join(folderWith({}), "copy");
    await copyReadable(folder, copy, signal);
    return copy;
  };

  it("is writable, so that it can be removed", async ({ signal }) => {
    const folder = folderWith({ log: "old" });
    chmodSync(folder, 0o500);
    onTestFinished(() => chmodSync(folder, 0o700));
    expect(statSync(await copyOf(folder, signal)).mode & 0o200).toBe(0o200);
  });

  it("has no link to the user's files", async ({ signal }) => {
    const folder = folderWith({ log: "old" });
    symlinkSync("log", join(folder, "latest"));
    const latest = join(await copyOf(folder, signal), "latest");
    expect(readFileSync(latest, "utf8")).toBe("old");
    writeFileSync(latest, "new");
    expect(readFileSync(join(folder, "log"), "utf8")).toBe("old");
  });

  it("leaves out pipes, broken links and cycles", async ({ signal }) => {
    const folder = folderWith({ log: "old" });
    execFileSync("mkfifo", [join(folder, "a.pipe")]);
    symlinkSync("nowhere", join(folder, "broken"));
    symlinkSync(".", join(folder, "cycle"));
    expect(readdirSync(await copyOf(folder, signal))).toEqual(["log"]);
  });

  it("stops at an interruption", async () => {
    await expect(copyOf(folderWith({ log: "old" }), AbortSignal.abort())).rejects.toThrow(
      "aborted",
    );
  });
});
