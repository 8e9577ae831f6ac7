// The batch tool of docs/worker-threads.md, run as it is printed there, on real files.

import { spawn } from "node:child_process";
import { hash } from "node:crypto";
import { once } from "node:events";
import { chmodSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { DatabaseSync } from "node:sqlite";
import { text } from "node:stream/consumers";
import { afterAll, describe, expect, it, onTestFinished } from "vitest";
import { hasSignals } from "../conformance/process.ts";
import { folderWith } from "../temporary-folder.ts";
import { programFolder, root, typeErrors } from "./programs.ts";

const page = readFileSync(join(root, "docs/worker-threads.md"), "utf8");
const source = /^### Many jobs$.*?^```ts fragment\n(.*?)^```$/ms.exec(page)?.[1] ?? "";
const project = programFolder();
writeFileSync(join(project, "hash.mts"), source);
afterAll(() => rm(project, { recursive: true }));

/** Logs each .txt file that a thread reads. Once there are 100, a read waits until the file "resume" exists. */
const HOLD_READS = `
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
const read = fs.readFileSync;
fs.readFileSync = (path, ...rest) => {
  if (String(path).endsWith(".txt")) {
    fs.appendFileSync("log", path + "\\n");
    if (!fs.existsSync("resume") && read("log", "utf8").split("\\n").length > 100) {
      fs.writeSync(1, "held\\n");
      while (!fs.existsSync("resume")) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5);
    }
  }
  return read(path, ...rest);
};
syncBuiltinESMExports();`;

/** Root may read any file, unless it gives up these capabilities. */
const AS_USER =
  process.getuid?.() === 0 ? ["setpriv", "--bounding-set=-dac_override,-dac_read_search"] : [];

/** Hashes the folder "tree" of `cwd`. */
function start(cwd: string, ...flags: readonly string[]) {
  const program = [process.execPath, ...flags, join(project, "hash.mts"), "tree", "hashes.db"];
  const [command = "", ...args] = [...AS_USER, ...program];
  const child = spawn(command, args, { cwd });
  onTestFinished(() => void child.kill("SIGKILL"));
  const [closed, stderr] = [once(child, "close"), text(child.stderr)];
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  async function printed(wanted: string): Promise<void> {
    for (let line = await lines.next(); line.value !== wanted; line = await lines.next())
      if (line.done) throw new Error(`the tool ended before "${wanted}": ${await stderr}`);
  }
  async function ended() {
    const [status] = await closed;
    expect(await stderr).toBe("");
    using db = new DatabaseSync(join(cwd, "hashes.db"));
    const rows = db.prepare("SELECT * FROM files").all();
    return {
      status,
      rows: Object.fromEntries(rows.map(({ path, sha256, error }) => [path, sha256 ?? error])),
    };
  }
  return { printed, ended, interrupt: () => child.kill("SIGINT") };
}

/** Each file contains its path. */
const treeOf = (paths: readonly string[]): string =>
  folderWith(Object.fromEntries(paths.map((path) => [path, path])));

const hashesOf = (paths: readonly string[]) =>
  Object.fromEntries(paths.map((path) => [path, hash("sha256", path)]));

/** A wide and deep tree, with files for several chunks and transactions. */
const MANY = Array.from({ length: 2500 }, (_, n) =>
  join("tree", `${n % 20}`, "sub/".repeat(n % 13), `${n}.txt`),
);

it("compiles, and has at most 60 lines", async () => {
  expect([source.includes("main("), await typeErrors(project)]).toEqual([true, ""]);
  expect(source.trimEnd().split("\n").length).toBeLessThanOrEqual(60);
});

it("stores the hash of every file in a tree", async () => {
  expect(await start(treeOf(MANY)).ended()).toEqual({ status: 0, rows: hashesOf(MANY) });
});

it("ends for an empty folder, and reports a missing one", async () => {
  const cwd = folderWith({});
  const missing = { status: 1, rows: { tree: expect.stringContaining("ENOENT") } };
  const empty = folderWith({});
  mkdirSync(join(empty, "tree"));
  expect(await start(cwd).ended()).toEqual(missing);
  expect(await start(empty).ended()).toEqual({ status: 0, rows: {} });
});

describe.runIf(hasSignals)("on Unix", () => {
  it("skips links, and stores an error for what it cannot read", async () => {
    const readable = ["tree/a", "tree/nested/deeper/b"];
    const cwd = treeOf([...readable, "tree/secret", "tree/locked/c"]);
    const inTree = (path: string): string => join(cwd, "tree", path);
    mkdirSync(inTree("nested/hollow"));
    writeFileSync(inTree("empty"), "");
    for (const [name, target] of Object.entries({ file: "a", loop: ".", dangling: "absent" }))
      symlinkSync(target, inTree(name));
    for (const path of ["secret", "locked"]) chmodSync(inTree(path), 0);
    const ended = await start(cwd)
      .ended()
      .finally(() => chmodSync(inTree("locked"), 0o700));
    const denied = expect.stringContaining("EACCES");
    expect(ended).toEqual({
      status: 1,
      rows: {
        ...hashesOf(readable),
        "tree/empty": hash("sha256", ""),
        "tree/secret": denied,
        "tree/locked": denied,
      },
    });
  });

  it("stops at Ctrl-C, and has stored every file that it has read", async () => {
    const cwd = treeOf(MANY);
    writeFileSync(join(cwd, "hold.mjs"), HOLD_READS);
    const tool = start(cwd, "--import", join(cwd, "hold.mjs"));
    await tool.printed("held");
    tool.interrupt();
    await tool.printed("stopping");
    writeFileSync(join(cwd, "resume"), "");
    const ended = await tool.ended();
    const read = readFileSync(join(cwd, "log"), "utf8").trimEnd().split("\n");
    expect(ended).toEqual({ status: 130, rows: hashesOf(read) });
    expect(read.length).toBeGreaterThanOrEqual(100);
    expect(read.length).toBeLessThan(MANY.length / 2);
  });
});
