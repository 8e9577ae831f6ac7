/** The node and the keys that the benchmarks of the key-value store share. */

import type { KvServer, KvServerOptions } from "goroutine-kit/raft/kv";

/** The number of values, and the size of each. A quick run divides the numbers of requests by `divisor`. */
export type Load = { readonly count: number; readonly bytes: number; readonly divisor?: number };

/** Returns the number of requests that a load makes of the usual `count`. */
export const scaled = (count: number, { divisor = 1 }: Load): number => Math.ceil(count / divisor);

/** Returns a key of 10 bytes. Consecutive ones are far apart. */
export const keyOf = (number: number): string =>
  String(Math.imul(number, 2_654_435_761) >>> 0).padStart(10, "0");

export function check(what: string, found: number | undefined, expected: number): void {
  if (found !== expected) throw new Error(`${what} is ${found} instead of ${expected}`);
}

/** Starts a node on disk. Unless the options say otherwise, it is a cluster of its own. */
export async function startServer(
  folder: string,
  options: Partial<KvServerOptions>,
): Promise<KvServer> {
  // Imported here, so that the other rows do not pay for them.
  const { newNode } = await import("goroutine-kit/raft/csp");
  const kv = await import("goroutine-kit/raft/kv");
  const { DiskStorage, nodeDirectory } = await import("goroutine-kit/raft/storage");
  const listen = { host: "127.0.0.1", port: 0 };
  const server = new kv.KvServer({
    id: 1,
    makeNode: newNode,
    storage: new DiskStorage(nodeDirectory(folder)),
    listen,
    peers: new Map([[1, listen]]),
    membership: "founder",
    ...options,
  });
  await server.start();
  return server;
}
