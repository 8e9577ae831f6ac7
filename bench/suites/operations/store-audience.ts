/**
 * The process that plays the clients and the new member for store-maintenance.ts, so that their work does not delay
 * the measured node. It answers each instruction with an error message, or with "" on success.
 */

import { setTimeout as pause } from "node:timers/promises";
import { KvClient } from "goroutine-kit/raft/kv";
import { check, keyOf, type Load, scaled, startServer } from "./store-node.ts";

export interface Instruction {
  readonly maintenance: keyof typeof MAINTENANCE;
  readonly load: Load;
  /** The ports of the node. */
  readonly node: number;
  readonly http: number;
  /** The data directory for a new member. */
  readonly folder: string;
}

const times = <T>(count: number, make: (at: number) => Promise<T>): Promise<T[]> =>
  Promise.all(Array.from({ length: count }, (_, at) => make(at)));

async function ask({ http }: Instruction, path: string, init: RequestInit = {}): Promise<Response> {
  const response = await fetch(`http://127.0.0.1:${http}${path}`, init);
  if (response.status === 200) return response;
  throw new Error(`${path} answers ${response.status}: ${await response.text()}`);
}

/** Reads a body, and throws unless it has at least `least` bytes. If it is endless, stops there. */
async function read({ body, headers }: Response, least: number): Promise<void> {
  const isEndless = headers.get("content-type") === "text/event-stream";
  let bytes = 0;
  for await (const chunk of body ?? []) {
    bytes += chunk.length;
    if (isEndless && bytes >= least) break;
  }
  if (bytes < least) throw new Error(`a body has ${bytes} bytes instead of ${least} or more`);
}

const MAINTENANCE = {
  /** Two at once. */
  backups: (instruction: Instruction) =>
    times(2, async () =>
      read(await ask(instruction, "/backup"), instruction.load.count * instruction.load.bytes),
    ),

  /** 500 full pages at once, over HTTP. */
  lists: (instruction: Instruction) =>
    times(scaled(500, instruction.load), async () =>
      read(await ask(instruction, "/kv?limit=1000"), 96_000),
    ),

  /** 2,000 at once, by one client. */
  gets: ({ load }: Instruction, client: KvClient) =>
    times(scaled(2_000, load), async (at) => {
      const entry = await client.get(keyOf(at % load.count));
      check("the size of a value", entry?.value.length, load.bytes);
    }),

  /** One change for 500 watches over HTTP and 1,000 of a client. */
  async watches(instruction: Instruction, client: KvClient) {
    const { load } = instruction;
    const streams = await times(scaled(500, load), () => ask(instruction, "/watch?key=news"));
    const watches = await times(scaled(1_000, load), () => client.openWatch({ key: "news" }));
    const version = await client.set("news", "x".repeat(load.bytes));
    await Promise.all([
      ...streams.map((stream) => read(stream, load.bytes + 50)),
      ...watches.map(async (watch) =>
        check("the version of a change", (await watch.next()).value.version, version),
      ),
    ]);
  },

  /** A learner that gets the snapshot. */
  async "new member"(instruction: Instruction) {
    const peers = new Map([[1, { host: "127.0.0.1", port: instruction.node }]]);
    const learner = await startServer(instruction.folder, { id: 2, membership: "joiner", peers });
    const body = JSON.stringify({ address: learner.transport.advertised, role: "learner" });
    await ask(instruction, "/members/2", { method: "PUT", body });
    while (learner.store.size <= instruction.load.count) await pause(10);
    await ask(instruction, "/members/2", { method: "DELETE" });
    await learner.stop();
  },
};

process.on("disconnect", () => process.exit(1));
process.on("message", (instruction: Instruction) => {
  const client = new KvClient({ nodes: [`127.0.0.1:${instruction.node}`], timeoutMs: 120_000 });
  const answer = (failure: string): void => {
    client.close();
    process.send?.(failure);
  };
  MAINTENANCE[instruction.maintenance](instruction, client).then(
    () => answer(""),
    (error: unknown) => answer(String(error)),
  );
});
process.send?.("");
