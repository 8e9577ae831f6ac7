// Mistakes in the parts of a node: snapshots or messages that are not bytes, ignored members, and ids of the wrong type.

import { beforeEach, describe, expect, it, vi } from "vitest";
import { sleep } from "../../../src/index.ts";
import { configurationOf, noConfiguration } from "../../../src/raft/node/index.ts";
import { MemoryDisk, MemoryStorage } from "../../../src/raft/storage/index.ts";
import { MemoryNetwork } from "../../../src/raft/transport/index.ts";
import { spyOnWarnings } from "../../runtime/warnings.ts";
import { simulate } from "../abandoning.ts";
import { bothRafts } from "../both-rafts.ts";
import { altered, type Parts, startTrio } from "./trio.ts";

// A process emits each warning only once, which would hide it from all tests but the first.
const warnings = vi.hoisted(() => new Set<string>());
vi.mock(import("../../../src/runtime/options.ts"), async (original) => ({
  ...(await original()),
  warnOnce: (_text: string, code: string) => void warnings.add(code.replace("GOROUTINE_KIT_", "")),
}));
beforeEach(() => warnings.clear());

const command = Uint8Array.of(42);

const capturing = (capture: () => unknown): Parts => ({
  stateMachine: { apply() {}, capture: capture as never, restore() {} },
  snapshotEveryEntries: 2,
  limits: { keptEntries: 0 },
});

type Methods = Record<PropertyKey, (...values: unknown[]) => unknown>;
const proxies: Record<string, (inner: Methods) => ProxyHandler<object>> = {
  calls: (inner) => ({
    get:
      (_, name) =>
      (...values: unknown[]) =>
        inner[name]?.(...values),
  }),
  binds: (inner) => ({ get: (_, name) => (inner[name] as Methods[string]).bind(inner) }),
};

describe.each(bothRafts)("a node in %s", (_name, newNode) => {
  it("warns and keeps its log until capture produces bytes", () =>
    simulate(1, async () => {
      let state: unknown = "text";
      const disks = [1, 2, 3].map(() => new MemoryDisk());
      const { leader } = await startTrio(newNode, (id) => ({
        ...capturing(() => () => state),
        storage: new MemoryStorage(disks[id - 1] as MemoryDisk),
      }));
      for (let count = 0; count < 5; count++) await leader.propose(command);
      await sleep(10);
      expect([...warnings]).toEqual(["SNAPSHOT_NOT_BYTES"]);
      for (const disk of disks)
        expect(disk.recovered()).toMatchObject({ snapshot: null, entries: { length: 6 } });
      state = command;
      for (let count = 0; count < 2; count++) await leader.propose(command);
      await sleep(10);
      for (const disk of disks) expect(disk.snapshot?.state).toEqual(command);
    }));

  it.each([
    ["is async", async () => () => command],
    ["returns the bytes themselves", () => command],
    ["produces an object", () => () => ({ count: 1 })],
    ["produces nothing", () => () => {}],
  ])("stops with an error that names capture if that %s", (_mistake, capture) =>
    simulate(1, async () => {
      const { leader } = await startTrio(newNode, () => capturing(capture));
      await leader.propose(command);
      await expect(leader.ended()).rejects.toThrow("the state machine's capture");
    }),
  );

  const asIs = (bytes: Uint8Array) => bytes;
  it.each([
    ["a Uint8Array as JSON", command, asIs, undefined, true],
    ["a Buffer as JSON", Buffer.of(42), asIs, undefined, true],
    ["JSON under a declared limit", command, asIs, 100, true],
    ["undecoded text", command, String, 100, true],
    ["lists of numbers", command, Array.from, 100, false],
    ["a proposed string", "text", asIs, undefined, false],
    ["a proposed object", { add: 1 }, asIs, undefined, false],
  ])(
    "warns only of lost bytes if a transport delivers %s",
    (_form, proposed, encode, maxCommandBytes, isLost) =>
      simulate(1, async () => {
        const replacer = (_key: string, value: unknown) =>
          value instanceof Uint8Array ? encode(value) : value;
        const { leader } = await startTrio(newNode, (_id, endpoint) => ({
          transport: {
            ...altered(endpoint, (message) => JSON.parse(JSON.stringify(message, replacer))),
            maxCommandBytes,
          },
        }));
        await leader.propose(proposed as Uint8Array);
        expect([...warnings]).toEqual(isLost ? ["COMMAND_NOT_BYTES"] : []);
      }),
  );

  it.each([
    ["other voters", configurationOf([1, 2]), true],
    ["a learner", configurationOf([1, 2, 3], [4]), true],
    ["the same voters", configurationOf([1, 2, 3]), false],
    ["nobody", noConfiguration, false],
  ])(
    "warns only of ignored members if founders replace a bootstrap with %s",
    (_members, bootstrap, isIgnored) =>
      simulate(1, async () => {
        await startTrio(newNode, () => ({ bootstrap, storage: withFounders(new MemoryDisk()) }));
        expect([...warnings]).toEqual(isIgnored ? ["FOUNDERS_DIFFER"] : []);
      }),
  );

  it.each([
    [4, []],
    [3, ["FOUNDERS_DIFFER"]],
  ])("warns node %i of empty founders only if its bootstrap makes it a voter", (id, expected) =>
    simulate(1, async () => {
      const node = newNode({
        id,
        bootstrap: configurationOf([1, 2, 3]),
        storage: withFounders(new MemoryDisk(), []),
        transport: new MemoryNetwork().endpoint(id),
        stateMachine: { apply() {}, capture: () => () => command, restore() {} },
        electionTimeoutMs: 100,
        heartbeatMs: 20,
      });
      await node.start();
      await node.stop();
      expect([...warnings]).toEqual(expected);
    }),
  );

  it("accepts the original or an updated bootstrap after a membership change", () =>
    simulate(1, async () => {
      const disks = [1, 2, 3].map(() => new MemoryDisk());
      const partsOf = (id: number) => ({ storage: withFounders(disks[id - 1] as MemoryDisk) });
      const { leader, followers } = await startTrio(newNode, partsOf);
      await leader.propose(command);
      const bootstrap = await leader.changeMembership([{ kind: "addLearner", node: 4 }]);
      for (const node of [leader, ...followers]) await node.stop();
      await startTrio(newNode, (id) => ({ ...partsOf(id), ...(id === 1 && { bootstrap }) }));
      expect([...warnings]).toEqual([]);
    }));

  it("refuses to remove a member by an id that is not a number", () =>
    simulate(1, async () => {
      const { leader } = await startTrio(newNode);
      await leader.propose(command);
      await leader.changeMembership([{ kind: "addLearner", node: 4 }]);
      const remove = (node: unknown) =>
        leader.changeMembership([{ kind: "remove", node: node as number }]);
      for (const node of ["2", "2\n", 2n, [2], "4"])
        await expect(remove(node)).rejects.toThrow("must be a number");
      spyOnWarnings();
      expect(await remove("9")).toEqual(configurationOf([1, 2, 3], [4]));
    }));

  it.each(Object.entries(proxies))(
    "works through a Proxy that %s every property",
    (_verb, handlerOf) =>
      simulate(1, async () => {
        const wrap = <T>(inner: T) => new Proxy({}, handlerOf(inner as Methods)) as T;
        const { leader } = await startTrio(newNode, (_id, endpoint) => ({
          transport: wrap(endpoint),
          storage: wrap(new MemoryStorage(new MemoryDisk())),
        }));
        expect(await leader.propose(command)).toBe(42);
      }),
  );
});

function withFounders(disk: MemoryDisk, founders = [3, 2, 1]): MemoryStorage {
  return Object.assign(new MemoryStorage(disk), {
    load: async () => ({ ...disk.recovered(), founders }),
  });
}
