// The progress of watches whose keys do not change. The server reports its version regularly, so that the watch can
// resume from there on another node. The changes since its own last one may have been discarded by then.

import { expect, it } from "vitest";
import type { ClientCalls } from "../../../src/extras/kv/client/calls.ts";
import { startWatch } from "../../../src/extras/kv/client/watch.ts";
import { responseOf, valueOfRequest } from "../../../src/extras/kv/protocol.ts";
import { ClientConnection } from "../../../src/extras/kv/server/client-connection.ts";
import type { KvService } from "../../../src/extras/kv/server/service.ts";
import { encodeCommand } from "../../../src/extras/kv/store/commands.ts";
import { KvStore } from "../../../src/extras/kv/store/store.ts";
import type { FramedStream } from "../../../src/raft/transport/framed-stream.ts";
import { FrameReader } from "../../../src/raft/transport/frames.ts";

function setAt(store: KvStore, key: string, version: number): void {
  const operation = { kind: "set", key, value: new Uint8Array([1]), condition: null } as const;
  store.apply(encodeCommand({ kind: "change", session: null, operation }), version);
}

it("the server sends its version with each ping, once the watch has received all of its changes", async () => {
  const store = new KvStore();
  const sent: unknown[] = [];
  const stream = {
    send: (value: unknown) => sent.push(value),
    sendFrame: (parts: Uint8Array[]) =>
      sent.push(...new FrameReader(100).read(Buffer.concat(parts))),
    bufferedBytes: 0,
  };
  const service = {
    watch: async () => store.watch({ key: "quiet" }, 0),
    get version() {
      return store.version;
    },
  };
  const connection = new ClientConnection(
    service as unknown as KvService,
    stream as unknown as FramedStream,
  );
  connection.value(valueOfRequest({ id: 7, kind: "watch", keys: { key: "quiet" }, after: 0 }));
  while (store.watchers === 0) await Promise.resolve();
  setAt(store, "quiet", 1);
  for (let version = 2; version <= 9; version++) setAt(store, "loud", version);
  await new Promise(setImmediate);
  connection.value(null);
  const responses = sent.filter((value) => value !== null).map(responseOf);
  expect(
    responses.map((response) => [response.kind, "version" in response && response.version]),
  ).toEqual([
    ["watching", 0],
    ["change", false],
    ["watching", 9],
  ]);
  connection.closed();
});

it("a watch that is requested twice is one watch, and ends with its connection", async () => {
  const store = new KvStore();
  const stream = { send: () => {}, bufferedBytes: 0 };
  const service = { watch: async () => store.watch({ key: "a" }, 0) };
  const connection = new ClientConnection(
    service as unknown as KvService,
    stream as unknown as FramedStream,
  );
  const watch = valueOfRequest({ id: 7, kind: "watch", keys: { key: "a" }, after: 0 });
  connection.value(watch);
  connection.value(watch);
  await new Promise(setImmediate);
  connection.value(watch);
  await new Promise(setImmediate);
  expect(store.watchers).toBe(1);
  connection.closed();
  expect(store.watchers).toBe(0);
});

it("the client resumes the watch from the last version that it received", () => {
  const calls: Parameters<ClientCalls["begin"]>[0][] = [];
  const fake = {
    begin: (call: (typeof calls)[0]) => calls.push(call),
    end: () => {},
    lift: () => {},
    notify: () => {},
  };
  const feed = startWatch(fake as unknown as ClientCalls, { key: "quiet" }, null, 10_000, () => {});
  const [call] = calls;
  const after = () => {
    const request = call?.request(1);
    return request?.kind === "watch" ? request.after : undefined;
  };
  expect(after()).toBeNull();
  call?.answered({ id: 1, kind: "watching", version: 5 });
  expect(after()).toBe(5);
  const change = { key: "quiet", version: 7, value: null };
  call?.answered({ id: 1, kind: "change", change });
  expect(after()).toBe(7);
  call?.answered({ id: 1, kind: "watching", version: 90 });
  expect(after()).toBe(90);
  feed.end();
});
