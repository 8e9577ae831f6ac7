// A cluster under writes, in virtual time, whose third node starts late at a round trip of 80 ms and needs a snapshot.

import { sleep } from "../../../src/csp/time/index.ts";
import { configurationOf, type NodeOptions, type RaftNode } from "../../../src/raft/node/index.ts";
import { MemoryDisk, MemoryStorage } from "../../../src/raft/storage/index.ts";
import { MemoryNetwork } from "../../../src/raft/transport/index.ts";

export interface DistantFollower extends AsyncDisposable {
  readonly leader: RaftNode<void>;
  readonly follower: RaftNode<void>;
  /** The states that the follower has restored. */
  readonly restored: readonly Uint8Array[];
  /** Proposes a tenth of `snapshotEveryEntries` in each of these seconds. */
  write(seconds: number): Promise<void>;
  /** Returns by how many seconds of writes the follower is behind. */
  lag(): Promise<number>;
}

export async function distantFollower(
  makeNode: (options: NodeOptions<void>) => RaftNode<void>,
  state: Uint8Array,
  snapshotEveryEntries: number,
  limits: NodeOptions<void>["limits"] = {},
): Promise<DistantFollower> {
  const network = new MemoryNetwork();
  const restored: Uint8Array[] = [];
  const make = (id: number) =>
    makeNode({
      id,
      bootstrap: configurationOf([1, 2, 3]),
      storage: new MemoryStorage(new MemoryDisk()),
      transport: network.endpoint(id),
      stateMachine: {
        apply() {},
        capture: () => () => state,
        restore: (bytes) => void restored.push(bytes),
      },
      electionTimeoutMs: 1_000,
      heartbeatMs: 100,
      snapshotEveryEntries,
      limits,
    });
  const [one, two, follower] = [make(1), make(2), make(3)];
  await Promise.all([one.start(), two.start()]);
  await sleep(10_000);
  const leader = (await one.status()).leader === 1 ? one : two;
  const write = async (seconds: number) => {
    for (let tenth = 0; tenth < 10 * seconds; tenth++) {
      await Promise.all(
        Array.from({ length: snapshotEveryEntries / 100 }, () => leader.propose(new Uint8Array(8))),
      );
      await sleep(100);
    }
  };
  // The next snapshot is due a second after the transfer starts.
  await write(19);
  network.slow(leader.id, 3, 40);
  await follower.start();
  return {
    leader,
    follower,
    restored,
    write,
    lag: async () =>
      ((await leader.status()).appliedIndex - (await follower.status()).appliedIndex) /
      (snapshotEveryEntries / 10),
    async [Symbol.asyncDispose]() {
      await Promise.all([one, two, follower].map((node) => node.stop()));
    },
  };
}
