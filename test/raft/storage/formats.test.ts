// Directories with an announcement, an origin and the mark of damage. Never write them again with a later version.
//
// The first three are from one cluster of three. `with-announcement` is that of node 2, which has started with `noConfiguration`, and
// `marked-as-damaged` is a copy of it that the leader has caught. `with-origin` is that of node 3, which has a snapshot.
// `marked-as-stray` is that of a lone founder, which another cluster has claimed after its first command.
// `marked-as-dated-stray` is the same, as 0.19.0 writes it.

import { cpSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import {
  announcementAt,
  configurationOf,
  currentConfiguration,
  noConfiguration,
  type Recovered,
  startRaft,
} from "../../../src/raft/rules/index.ts";
import { parseOrigin } from "../../../src/raft/rules/membership/origin.ts";
import { DiskStorage, nodeDirectory } from "../../../src/raft/storage/index.ts";
import { folderWith } from "../../temporary-folder.ts";

async function load(name: string): Promise<Recovered> {
  const data = folderWith({});
  cpSync(join(import.meta.dirname, name), data, { recursive: true });
  const storage = new DiskStorage(nodeDirectory(data));
  const recovered = await storage.load();
  await storage.close();
  return recovered;
}

const start = (recovered: Recovered) =>
  startRaft({ id: 2, bootstrap: noConfiguration, electionTimeoutMs: 1, reader: 0 }, recovered, 0);

it("a log with an announcement gives a joiner the origin and the founders", async () => {
  const raft = start(await load("with-announcement"));
  expect([raft.origin, currentConfiguration(raft)]).toEqual([
    "3262b694",
    configurationOf([1, 2, 3]),
  ]);
});

it("a snapshot keeps the origin", async () => {
  expect(start({ ...(await load("with-origin")), entries: [] }).origin).toBe("3262b694");
});

it("a restored cluster keeps the name that its first leader has made", async () => {
  const raft = start(await load("../../extras/kv/fixtures/6601b4b8/restored-data"));
  expect(raft.origin).toBe("2+.242fd7c1");
  expect(parseOrigin(raft.origin)).toEqual({ term: 2, dateMs: null, isRestored: true });
});

it("a directory that is marked as damaged can be read, but no node starts with it", async () => {
  const recovered = await load("marked-as-damaged");
  expect(recovered.entries).toHaveLength(2);
  expect(() => start(recovered)).toThrow("restart it with an empty directory");
});

it.each([
  ["marked-as-stray", "1+48e3f667"],
  ["marked-as-dated-stray", "1+myoc6s73.51f8"],
])(
  "the directory %s has a founding name and can be read, but no node starts with it",
  async (name, origin) => {
    const recovered = await load(name);
    expect(announcementAt(recovered.entries, 0)?.origin).toBe(origin);
    expect(recovered.entries).toHaveLength(2);
    expect(() => start(recovered)).toThrow("has founded a second cluster");
  },
);
