// A log whose files are taken away acknowledges nothing more.

import { cpSync, mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { DiskStorage, nodeDirectory } from "../../../src/raft/storage/index.ts";
import { segmentName } from "../../../src/raft/storage/recovery.ts";
import { entry, write } from "./writes.ts";

function replaceByCopy(path: string): void {
  renameSync(path, `${path}.old`);
  cpSync(`${path}.old`, path, { recursive: true, filter: (file) => !/lock-\d+$/.test(file) });
}

// Windows does not let a directory with open files go.
it.skipIf(process.platform === "win32").each([
  ["deleted", (path: string) => rmSync(path, { recursive: true })],
  ["moved", (path: string) => renameSync(path, `${path}.old`)],
  ["replaced by a copy", replaceByCopy],
  ["left without its log", (path: string) => rmSync(join(path, segmentName(1)))],
])("the next write fails if the directory is %s", async (_, mistake) => {
  const base = mkdtempSync(join(tmpdir(), "goroutine-kit-lost-"));
  onTestFinished(() => rmSync(base, { recursive: true }));
  const storage = new DiskStorage(nodeDirectory(join(base, "data")));
  await storage.load();
  await storage.write([write(1, { entries: [entry(1, 1)] })]);
  mistake(join(base, "data"));
  await expect(storage.write([write(2, { entries: [entry(2, 1)] })])).rejects.toMatchObject({
    name: "DiskFailedError",
    message: expect.stringContaining(`${segmentName(1)} was deleted, moved or replaced`),
  });
  await storage.close();
});

it.skipIf(process.platform === "win32")("writes go on while a link is replaced", async () => {
  const base = mkdtempSync(join(tmpdir(), "goroutine-kit-lost-"));
  onTestFinished(() => rmSync(base, { recursive: true }));
  const link = join(base, "link");
  mkdirSync(join(base, "volume"));
  symlinkSync("volume", link);
  const storage = new DiskStorage(nodeDirectory(join(link, "data")));
  await storage.load();
  rmSync(link);
  await storage.write([write(1, { entries: [entry(1, 1)] })]);
  renameSync(join(base, "volume"), join(base, "moved"));
  symlinkSync("moved", link);
  await storage.write([write(2, { entries: [entry(2, 1)] })]);
  await storage.close();
  const again = new DiskStorage(nodeDirectory(join(link, "data")));
  expect((await again.load()).entries).toHaveLength(2);
  await again.close();
});
