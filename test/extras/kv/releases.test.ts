// The data directories and backups of each release open whole; see fixtures/README.md.
// @module-tag slow-platform

import { cp, mkdtemp, readdir, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterEach, beforeEach, expect, it } from "vitest";
import { newNode } from "../../../src/raft/csp/index.ts";
import { DiskStorage, nodeDirectory } from "../../../src/raft/storage/index.ts";
import { restore } from "../../../src/tools/cli/raft/restore.ts";
import { runCaptured } from "../../run-captured.ts";
import { ServerCluster } from "./servers.ts";

const fixture = (name: string) => fileURLToPath(new URL(`fixtures/${name}`, import.meta.url));

let folder = "";
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), "goroutine-kit-release-"));
});
afterEach(() => rm(folder, { recursive: true }));

async function expectContentOf(name: string): Promise<void> {
  const { entries, session, answer, firstUndone } = JSON.parse(
    await readFile(fixture(`${name}.json`), "utf8"),
  );
  const storage = new DiskStorage(nodeDirectory(folder));
  const cluster = await ServerCluster.start(newNode, 1, { storage });
  try {
    const { httpAddress } = await cluster.leader();
    const repeated = await fetch(`http://127.0.0.1:${httpAddress?.port}/kv/once`, {
      method: "PUT",
      body: "second",
      headers: { session, serial: "1" },
    });
    expect(await repeated.json()).toEqual(answer);
    const client = cluster.client();
    if (firstUndone !== undefined) {
      await expect(client.watch({ prefix: "" }, firstUndone).next()).rejects.toThrow(
        "is not in the history of this cluster",
      );
      const { value: change } = await client.watch({ prefix: "" }, firstUndone - 1).next();
      expect(change.version).toBeGreaterThan(1_000_000);
    }
    const found = await client.list("");
    expect(
      found.map(({ key, version, value }) => [key, version, Buffer.from(value).toString("hex")]),
    ).toEqual(entries);
    for (const entry of found.toReversed()) {
      expect(await client.get(entry.key)).toEqual(entry);
      expect(await client.delete(entry.key)).toBe(true);
    }
    expect(await client.list("")).toEqual([]);
  } finally {
    await cluster.stopAll();
  }
}

const withBackups = [
  "ed46f53/data",
  "ed46f53/marked-data",
  "98e291a/data",
  "98e291a/restored-data",
  "f80b6e87/data",
  "f80b6e87/restored-data",
  "701523bb/data",
  "701523bb/restored-data",
  "9fcb571a/data",
  "9fcb571a/restored-data",
  "0e192470/data",
  "0e192470/restored-data",
  "c2d89dd2/data",
  "c2d89dd2/restored-data",
  "06fec644/data",
  "d3181d9b/data",
  "17be1f4e/data",
  "17be1f4e/restored-data",
  "dd82770a/data",
  "dd82770a/restored-data",
  "ac250080/data",
  "ac250080/restored-data",
  "b7bef4f8/data",
  "b7bef4f8/restored-data",
  "6957ca01/data",
  "6957ca01/restored-data",
  "ec52e607/data",
  "ec52e607/restored-data",
  "274945cf/data",
  "274945cf/restored-data",
  "d3ef2937/data",
  "d3ef2937/restored-data",
  "16dd6200/data",
  "16dd6200/restored-data",
  "fadacbb2/data",
  "fadacbb2/restored-data",
  "6601b4b8/data",
  "6601b4b8/restored-data",
  "df032ea7/data",
  "df032ea7/restored-data",
];

it.each(["6f71040/data", "6f71040/marked-data", ...withBackups])(
  "the directory %s opens whole",
  async (name) => {
    await cp(fixture(name), folder, { recursive: true });
    expect((await readdir(folder)).join()).toContain("snapshot-");
    await expectContentOf(name);
  },
);

it.each(withBackups)("the backup of %s is restored whole", async (name) => {
  const file = fixture(`${name}.backup`);
  const args = ["--backup", file, "--id", "1", "--data", folder, "--peers", "1=:1"];
  expect(await runCaptured((output) => restore(args, output, {}))).toMatchObject({ status: 0 });
  await expectContentOf(name);
});
