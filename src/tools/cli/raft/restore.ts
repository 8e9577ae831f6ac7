/**
 * `raft restore`: creates the data directory for one node of a new cluster from a backup. Run it for each
 * node, with the same file and the same peers. Exit status: 0, the node can be started; 1, failed; 2, invalid
 * command line.
 */

import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import process from "node:process";
import { decodeBackup } from "../../../extras/kv/store/image.ts";
import { KvStore } from "../../../extras/kv/store/store.ts";
import { configurationOf } from "../../../raft/rules/index.ts";
import { DiskStorage } from "../../../raft/storage/disk.ts";
import { nodeDirectory } from "../../../raft/storage/node-directory.ts";
import { type Output, UsageError, wholeNumber } from "../command-line.ts";
import { type Environment, peersOf, required, runRaftCommand } from "./options.ts";

const HELP = `usage: goroutine-kit raft restore --backup FILE --id N --data DIR
                                  --peers N=HOST:PORT,...

Restores a backup into one node's data directory, to start a new cluster. Run it
for each node, with the same file and the same --peers, then start all nodes
with \`goroutine-kit raft serve\` and a new --cluster name, so that they cannot
follow a node of an earlier restore.

  --backup FILE           a file written by \`goroutine-kit raft backup\`
  --id N                  the node's numeric id
  --data DIR              the node's data directory; must not contain a log yet
  --peers 1=HOST:PORT,..  the addresses of all nodes in the new cluster
  --help                  print this text
`;

const command = {
  name: "raft restore",
  help: HELP,
  options: { backup: "string", id: "string", data: "string", peers: "string" },
} as const;

/**
 * The number of versions skipped by the new cluster. The old cluster may have gone further than its backup,
 * and a client that saw those versions must not take a new change for an old one.
 */
const SKIPPED_VERSIONS = 1_000_000;

export function restore(
  args: readonly string[],
  output: Output,
  environment: Environment = process.env,
): Promise<number> {
  return runRaftCommand(command, args, environment, output, async (values) => {
    const id = wholeNumber("--id", required("id", values.id));
    const data = required("data", values.data);
    const nodes = [...peersOf(required("peers", values.peers)).keys()].sort((a, b) => a - b);
    if (!nodes.includes(id)) throw new UsageError(`--peers has no address for node ${id}`);
    const file = createReadStream(required("backup", values.backup), { highWaterMark: 4 << 20 });
    const store = new KvStore();
    const { nonce, version } = await decodeBackup(file, (state) => store.restoreFrom(state));
    // The same for all nodes in the new cluster, and so for another restore of this file. The origin tells those apart.
    const clusterId = createHash("sha256")
      .update(`${nonce} ${nodes.join()}`)
      .digest("hex")
      .slice(0, 16);
    const index = version + SKIPPED_VERSIONS;
    store.refound(clusterId, index);
    const storage = new DiskStorage(nodeDirectory(data), { node: id });
    const { hardState, snapshot, entries, founders } = await storage.load();
    try {
      // A restore that was interrupted has left a cluster id and perhaps a term, but no founders, and can be repeated.
      const isUsed = founders !== undefined || (hardState.term > 0 && storage.clusterId === null);
      if (isUsed || snapshot !== null || entries.length > 0)
        throw new Error(`${data} already contains a log; choose a new directory`);
      // The id is written first, so that no node starts here before the snapshot is complete.
      await storage.keepClusterId(clusterId);
      const configuration = configurationOf(nodes);
      const term = 1;
      await storage.write([
        { number: 1, hardState: { term, votedFor: null }, chunks: [], entries: [] },
      ]);
      // By this description, the first leader knows that it founds a cluster (raft/rules/membership/origin.ts).
      await storage.saveSnapshot(
        { index, term, configuration, configurationIndex: index },
        store.capture()(),
      );
    } finally {
      await storage.close();
    }
    output.out(
      `${data}: node ${id} of ${nodes.join(", ")}, ${store.size} keys, cluster id ${clusterId}\n`,
    );
  });
}
