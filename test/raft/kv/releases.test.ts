// The data directories and backups of each release open whole; see fixtures/README.md.

import { cp, mkdtemp, readdir, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { restore } from "../../../src/cli/raft/restore.ts";
import { newNode } from "../../../src/raft/csp/index.ts";
import { DiskStorage, nodeDirectory } from "../../../src/raft/storage/index.ts";
import { runCaptured } from "../../run-captured.ts";
import { ServerCluster } from "./servers.ts";

const fixture = (name: string) => fileURLToPath(new URL(`fixtures/${name}`, import.meta.url));

let folder = "";
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), "goroutine-kit-release-"));
});
afterEach(() => rm(folder, { recursive: true }));

async function expectContentOf(name: string): Promise<void> {
  const { entries, session, answer } = JSON.parse(await readFile(fixture(`${name}.json`), "utf8"));
  const storage = new DiskStorage(nodeDirectory(folder), { node: 1, founders: [1] });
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

describe.each(["data", "marked-data"])("%s", (name) => {
  it.each(["6f71040", "ed46f53"])("in a directory of %s opens whole", async (release) => {
    await cp(fixture(`${release}/${name}`), folder, { recursive: true });
    expect(await readdir(folder)).toContain("snapshot-0000000000000001");
    await expectContentOf(`${release}/${name}`);
  });

  it("in a backup of ed46f53 is restored whole", async () => {
    const file = fixture(`ed46f53/${name}.backup`);
    const args = ["--backup", file, "--id", "1", "--data", folder, "--peers", "1=:1"];
    expect(await runCaptured((output) => restore(args, output, {}))).toMatchObject({ status: 0 });
    await expectContentOf(`ed46f53/${name}`);
  });
});
