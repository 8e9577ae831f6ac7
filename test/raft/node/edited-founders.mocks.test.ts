// A restart with an edited list of founders changes no members, so the node warns unless the list is right.

import { beforeEach, describe, expect, it, vi } from "vitest";
import { KvServer } from "../../../src/extras/kv/index.ts";
import { KvStore } from "../../../src/extras/kv/store/store.ts";
import { configurationOf } from "../../../src/raft/node/index.ts";
import { encodeConfiguration } from "../../../src/raft/rules/index.ts";
import { FaultyDirectory } from "../../../src/raft/simulation/faulty-directory.ts";
import { DiskStorage, type StateBytes } from "../../../src/raft/storage/index.ts";
import { MemoryNetwork } from "../../../src/raft/transport/index.ts";
import { bothRafts } from "../both-rafts.ts";
import { write } from "../storage/writes.ts";

// A process emits each warning only once, which would hide it from all tests but the first.
const warnings = vi.hoisted(() => new Set<string>());
vi.mock(import("../../../src/runtime/errors/warnings.ts"), async (original) => ({
  ...(await original()),
  warnOnce: (text: string, code: string) => void warnings.add(`${code}: ${text}`),
}));
beforeEach(() => warnings.clear());

/** The contents of a node's directory. Each list of nodes is a string of digits. */
interface Past {
  readonly recorded?: string;
  /** The voters in the snapshot. The cluster was founded by "123". */
  readonly snapshot?: string;
  /** The voters of each configuration in the log. */
  readonly log?: readonly string[];
}

const ids = (digits: string) => Array.from(digits, Number);
const storageOn = (directory: FaultyDirectory, node: number, founders?: string) =>
  new DiskStorage(directory, {
    node,
    founders: founders === undefined ? undefined : ids(founders),
  });

async function directoryOf(id: number, past: Past, state: StateBytes = new Uint8Array()) {
  const { recorded, snapshot, log = [] } = past;
  const directory = new FaultyDirectory();
  const storage = storageOn(directory, id, recorded);
  await storage.load();
  if (snapshot !== undefined) {
    const configuration = configurationOf(ids(snapshot));
    const configurationIndex = snapshot === "123" ? 0 : 1;
    await storage.saveSnapshot({ index: 1, term: 1, configuration, configurationIndex }, state);
  }
  const entries = log.map((voters, at) => ({
    index: at + (snapshot === undefined ? 1 : 2),
    term: 1,
    kind: "configuration" as const,
    data: encodeConfiguration(configurationOf(ids(voters))),
  }));
  await storage.write([write(1, { hardState: { term: 1, votedFor: null }, entries })]);
  await storage.close();
  return directory;
}

describe.each(bothRafts)("a node in %s", (_name, newNode) => {
  /** Restarts a node, and returns the number of its warnings. */
  async function restart(id: number, past: Past, bootstrap: string, founders?: string) {
    warnings.clear();
    const node = newNode({
      id,
      bootstrap: configurationOf(ids(bootstrap)),
      storage: storageOn(await directoryOf(id, past), id, founders),
      transport: new MemoryNetwork().endpoint(id),
      stateMachine: { apply() {}, capture: () => () => new Uint8Array(), restore() {} },
      electionTimeoutMs: 1000,
      heartbeatMs: 100,
    });
    await node.start();
    const { voters } = (await node.status()).configuration;
    await node.stop();
    expect(voters.join("")).toBe(past.log?.at(-1) ?? past.snapshot);
    return warnings.size;
  }

  it.each<[Past, right: string[], wrong: string[]]>([
    [{ recorded: "123", snapshot: "123" }, ["321", ""], ["12345", "1", "124"]],
    [{ recorded: "123", log: ["1234"] }, ["123", "1234"], ["12345"]],
    [{ recorded: "123", snapshot: "124" }, ["123", "421"], ["1234"]],
    [{ recorded: "123", snapshot: "1234", log: ["124", "1245"] }, ["123", "124", "1245"], ["1234"]],
    // Earlier releases and other storages have not recorded the founders.
    [{ snapshot: "123" }, ["123"], ["12345"]],
    [{ snapshot: "124" }, ["123", "124"], []],
    [{ log: ["1234", "124"] }, ["123", "124"], []],
  ])("with %j accepts %j, and warns of %j in either option", async (past, right, wrong) => {
    for (const list of [...right, ...wrong]) {
      const count = wrong.includes(list) ? 1 : 0;
      expect([
        list,
        await restart(1, past, list, list),
        await restart(1, past, list),
        await restart(1, past, "", list),
      ]).toEqual([list, count, count, count]);
    }
  });

  it("that has joined may name the founders, although it does not know them", async () => {
    const past = { recorded: "", snapshot: "124" };
    for (const list of ["", "123", "124"]) expect(await restart(4, past, list, "")).toBe(0);
    expect(await restart(4, past, "12345", "12345")).toBe(1);
  });

  it("that has joined may name the members of that time", async () => {
    const past = { snapshot: "123", log: ["1234", "12345", "123456", "1234567"] };
    expect(await restart(5, { ...past, recorded: "" }, "1234", "")).toBe(0);
    for (const list of ["1234", "12345"]) expect(await restart(5, past, list)).toBe(0);
  });

  it("names the list, the voters and the remedy", async () => {
    await restart(1, { snapshot: "123" }, "12345");
    expect([...warnings].join()).toMatch(/FOUNDERS_DIFFER.*1 2 3 4 5.*voters 1 2 3\).*membership/);
  });

  it.each([
    ["123", 1],
    ["124", 0],
  ])(
    "of the store takes peers as mere addresses once the members change: %s",
    async (snapshot, count) => {
      const state = new KvStore().capture()();
      const directory = await directoryOf(1, { recorded: "123", snapshot }, state);
      const listen = { host: "127.0.0.1", port: 0 };
      const server = new KvServer({
        id: 1,
        cluster: "test",
        membership: "founder",
        makeNode: (options) => newNode({ ...options, transport: new MemoryNetwork().endpoint(1) }),
        listen,
        peers: new Map(ids("1234").map((id) => [id, listen])),
        storage: storageOn(directory, 1, "1234"),
      });
      await server.node.start();
      await server.node.stop();
      expect(warnings.size).toBe(count);
    },
  );
});
