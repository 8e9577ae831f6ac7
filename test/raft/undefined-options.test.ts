// An option that is undefined counts as absent: programs pass on options that they may not have.

import { expect, it } from "vitest";
import { KvServer } from "../../src/extras/kv/server/server.ts";
import { newNode } from "../../src/raft/csp/index.ts";
import { checkNodeOptions, type NodeOptions } from "../../src/raft/node/options.ts";
import { checkOptions, configurationOf } from "../../src/raft/rules/index.ts";
import { checkDiskOptions } from "../../src/raft/storage/disk-options.ts";
import { MemoryDisk, MemoryStorage } from "../../src/raft/storage/memory.ts";
import { MemoryNetwork } from "../../src/raft/transport/memory.ts";
import { checkTcpOptions } from "../../src/raft/transport/tcp-options.ts";

const bootstrap = configurationOf([1]);
const listen = { host: "127.0.0.1", port: 0 };

it("in the rules", () => {
  const required = { id: 1, bootstrap, electionTimeoutMs: 150, reader: 0 };
  const given = { ...required, clockDriftBound: undefined, maxAppendEntries: undefined };
  expect(checkOptions(given)).toEqual(checkOptions(required));
});

it("in a node", () => {
  const required: NodeOptions<void> = {
    id: 1,
    bootstrap,
    storage: new MemoryStorage(new MemoryDisk()),
    transport: new MemoryNetwork().endpoint(1),
    stateMachine: { apply() {}, capture: () => () => new Uint8Array(), restore() {} },
  };
  const timing = { electionTimeoutMs: undefined, heartbeatMs: undefined };
  const given = {
    ...required,
    ...timing,
    clock: undefined,
    random: undefined,
    maxTurnInputs: undefined,
  };
  expect(checkNodeOptions(given)).toEqual(checkNodeOptions(required));
});

it("in storage", () => {
  expect(checkDiskOptions({ segmentBytes: undefined })).toEqual(checkDiskOptions({}));
});

it("in a transport", () => {
  const required = { id: 1, cluster: "c", listen };
  expect(checkTcpOptions({ ...required, pingMs: undefined })).toEqual(checkTcpOptions(required));
});

it("in the limits of a key-value server", () => {
  const server = new KvServer({
    id: 1,
    makeNode: newNode,
    storage: new MemoryStorage(new MemoryDisk()),
    listen,
    peers: new Map([[1, listen]]),
    membership: "founder",
    limits: { maxStoreBytes: undefined },
  });
  expect(server.service.limits.maxStoreBytes).toBe(2 ** 30);
});
