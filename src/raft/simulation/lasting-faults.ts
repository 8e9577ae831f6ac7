/**
 * Faults that never heal by themselves. A majority of the nodes stays connected and healthy, while each other node and
 * link gets a random state, and keeps it. Passing faults cannot show that a cluster is stuck, since their end frees it.
 *
 * Invariant: until a node is made to hang, its calls pass through unchanged and take no extra step.
 */

import type { NodeOptions } from "../node/options.ts";
import type { NodeId } from "../rules/index.ts";
import type { Cluster } from "./cluster.ts";
import { pick } from "./draws.ts";
import { drawMs, pause } from "./waiting.ts";

/** The interval at which a call that hangs checks whether the faults have ended. */
const HUNG_POLL_MS = 1_000;

export class LastingFaults {
  readonly #hung: Map<NodeId, "disk" | "restore"> = new Map();

  /** Modifies the storage and the state machine of a new node, so that they can hang. */
  equip<Answer>(options: NodeOptions<Answer>): NodeOptions<Answer> {
    const { id, storage, stateMachine } = options;
    const isDiskHung = () => this.#hung.get(id) === "disk";
    const isRestoreHung = () => this.#hung.get(id) === "restore";
    storage.write = hanging(isDiskHung, storage.write.bind(storage));
    storage.saveSnapshot = hanging(isDiskHung, storage.saveSnapshot.bind(storage));
    storage.readChunk = hanging(isDiskHung, storage.readChunk.bind(storage));
    stateMachine.restore = hanging(isRestoreHung, stateMachine.restore.bind(stateMachine));
    return options;
  }

  /** Makes all further calls of a node's disk, or of its `restore`, hang. */
  hang(id: NodeId, part: "disk" | "restore"): void {
    this.#hung.set(id, part);
  }

  /** Draws the state of each node and each link outside the majority. All nodes must be running. */
  async begin(cluster: Cluster, majority: readonly NodeId[]): Promise<void> {
    const ids = cluster.members.map(({ id }) => id);
    // Most stalls need several links in the same state, so each run has a favourite.
    const favourite = pick(LINK_STATES);
    for (const id of ids.filter((each) => !majority.includes(each))) {
      for (const other of ids)
        if (other > id || majority.includes(other))
          setLink(cluster, id, other, pick([favourite, pick(LINK_STATES)]));
      const state = pick([
        "healthy",
        "healthy",
        "down",
        "disk",
        "disk",
        "restore",
        "restore",
      ] as const);
      if (state === "down") await cluster.crash(id);
      else if (state !== "healthy") {
        cluster.log(`the ${state} of node ${id} hangs`);
        this.hang(id, state);
      }
    }
  }

  /** Repairs the links, and lets the calls that hang continue. */
  async end(cluster: Cluster): Promise<void> {
    cluster.log("the lasting faults end");
    cluster.network.heal();
    if (this.#hung.size === 0) return;
    this.#hung.clear();
    await pause(HUNG_POLL_MS);
  }
}

/** Returns a function that makes the call only once `isHung` is false. */
function hanging<Args extends unknown[], Result>(
  isHung: () => boolean,
  call: (...args: Args) => Result,
): (...args: Args) => Result | Promise<Awaited<Result>> {
  const callLater = async (args: Args): Promise<Awaited<Result>> => {
    while (isHung()) await pause(HUNG_POLL_MS);
    return await call(...args);
  };
  return (...args) => (isHung() ? callLater(args) : call(...args));
}

const LINK_STATES = ["working", "working", "cut", "cut outwards", "cut inwards", "slow"] as const;

function setLink(
  cluster: Cluster,
  id: NodeId,
  other: NodeId,
  state: (typeof LINK_STATES)[number],
): void {
  cluster.log(`the link of node ${id} to node ${other} stays ${state}`);
  if (state === "cut" || state === "cut outwards") cluster.network.cutOneWay(id, other);
  if (state === "cut" || state === "cut inwards") cluster.network.cutOneWay(other, id);
  if (state === "slow") cluster.network.slow(id, other, drawMs(10, 400));
}
