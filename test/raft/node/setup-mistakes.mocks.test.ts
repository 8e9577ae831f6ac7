// Mistakes in the parts of a node: snapshots or messages that are not bytes, ignored members, and ids of the wrong type.

import { beforeEach, describe, expect, it, vi } from "vitest";
import {
  configurationOf,
  noConfiguration,
  OutcomeUnknownError,
} from "../../../src/raft/node/index.ts";
import type { Entry, Message } from "../../../src/raft/rules/index.ts";
import { MemoryDisk, MemoryStorage } from "../../../src/raft/storage/index.ts";
import { MemoryNetwork } from "../../../src/raft/transport/index.ts";
import { spyOnWarnings } from "../../runtime/warnings.ts";
import { simulate } from "../abandoning.ts";
import { bothRafts } from "../both-rafts.ts";
import { altered, type Parts, startTrio } from "./trio.ts";

// A process emits each warning only once, which would hide it from all tests but the first.
const warnings = vi.hoisted(() => new Set<string>());
vi.mock(import("../../../src/runtime/errors/warnings.ts"), async (original) => ({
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

describe.each(bothRafts)("a node in %s", (_name, newNode) => {
  it.each([
    ["is async", async () => () => command],
    ["returns the bytes themselves", () => command],
    ["produces an object", () => () => ({ count: 1 })],
    ["produces nothing", () => () => {}],
    ["produces a string", () => () => "text"],
    ["produces an empty string", () => () => ""],
    ["produces a Float64Array", () => () => Float64Array.of(1)],
    ["produces chunks of text", () => () => [command, "text"]],
  ])("fails with an error that names capture, and keeps its log, if that %s", (_mistake, capture) =>
    simulate(1, async () => {
      const disks = [1, 2, 3].map(() => new MemoryDisk());
      const { leader, followers } = await startTrio(newNode, (id) => ({
        ...capturing(capture),
        storage: new MemoryStorage(disks[id - 1] as MemoryDisk),
      }));
      await leader.propose(command);
      await expect(leader.ended()).rejects.toThrow("the state machine's capture");
      expect(disks[leader.id - 1]?.recovered()).toMatchObject({
        snapshot: null,
        entries: { length: 2 },
      });
      await Promise.allSettled(followers.map((node) => node.stop()));
    }),
  );

  const asIs = (bytes: Uint8Array) => bytes;
  const overJson = (encode: (bytes: Uint8Array) => unknown) => (message: Message) => {
    const replacer = (_key: string, value: unknown) =>
      value instanceof Uint8Array ? encode(value) : value;
    return JSON.parse(JSON.stringify(message, replacer)) as Message;
  };
  it.each([
    ["a Uint8Array as JSON", command, asIs, undefined],
    ["a Buffer as JSON", Buffer.of(42), asIs, undefined],
    ["an empty command as JSON", new Uint8Array(), asIs, undefined],
    ["JSON under a declared limit", command, asIs, 100],
    ["undecoded text", command, String, undefined],
    ["undecoded text under a declared limit", command, String, 100],
    ["lists of numbers", command, Array.from, undefined],
    ["lists of numbers under a declared limit", command, Array.from, 100],
  ])(
    "fails before it stores or acknowledges a command if a transport delivers %s",
    (_form, proposed, encode, maxCommandBytes) =>
      simulate(1, async () => {
        const disks = [1, 2, 3].map(() => new MemoryDisk());
        const { leader, followers } = await startTrio(newNode, (id, endpoint) => ({
          transport: { ...altered(endpoint, overJson(encode)), maxCommandBytes },
          storage: new MemoryStorage(disks[id - 1] as MemoryDisk),
        }));
        await expect(leader.propose(proposed)).rejects.toThrow(OutcomeUnknownError);
        // Only JSON lets the no-op pass, since it is recognized in each command, also after a restart.
        for (const node of followers) {
          await expect(node.ended()).rejects.toThrow("no longer a Uint8Array");
          expect(disks[node.id - 1]?.lastIndex()).toBe(encode === asIs ? 1 : 0);
        }
        await leader.stop();
      }),
  );

  it.each([
    ["values that are not bytes, by reference", "text", (entry: Entry) => entry],
    [
      "only the bytes of commands",
      command,
      (entry: Entry) => (entry.kind === "noop" ? { ...entry, data: {} } : entry),
    ],
  ])("accepts a transport that carries %s", (_what, proposed, change) =>
    simulate(1, async () => {
      const { leader, followers } = await startTrio(newNode, (_id, endpoint) => ({
        transport: altered(endpoint, (message) =>
          message.kind === "append"
            ? { ...message, entries: message.entries.map(change) as Entry[] }
            : message,
        ),
      }));
      expect(await leader.propose(proposed as Uint8Array)).toBe(proposed[0]);
      for (const node of [leader, ...followers]) await node.stop();
    }),
  );

  it.each([
    ["other voters", configurationOf([1, 2]), true],
    ["a learner", configurationOf([1, 2, 3], [4]), false],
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
});

function withFounders(disk: MemoryDisk, founders = [3, 2, 1]): MemoryStorage {
  return Object.assign(new MemoryStorage(disk), {
    load: async () => ({ ...disk.recovered(), founders }),
  });
}
