// Clusters with equal logs in which some links are cut for good. If one node, a hub, still reaches a majority in both
// directions, a command must commit within ten election timeouts.

import { Cluster, encodeCommand } from "../../../src/raft/simulation/index.ts";
import { pause } from "../../../src/raft/simulation/waiting.ts";
import { reliableNetwork } from "../../../src/raft/transport/index.ts";
import { monotonicNow } from "../../../src/runtime/time/clock.ts";
import { simulate } from "../../../src/testing/index.ts";
import type { NewNode } from "../both-rafts.ts";

const TIMEOUT_MS = 300;

/** The directed links that are cut, with one bit for each. */
type Cuts = number;

const idsOf = (size: number) => Array.from({ length: size }, (_, at) => at + 1);
const bit = (from: number, to: number) => 1 << (5 * (from - 1) + to - 1);

function linksOf(size: number): (readonly [from: number, to: number])[] {
  return idsOf(size).flatMap((from) =>
    idsOf(size).flatMap((to) => (to === from ? [] : [[from, to] as const])),
  );
}

function isHub(size: number, cuts: Cuts, id: number): boolean {
  let reached = 0;
  for (let other = 1; other <= size; other++)
    if ((cuts & (bit(id, other) | bit(other, id))) === 0) reached++;
  return reached > size / 2;
}

/** Returns every set of cuts that leaves a hub. */
export function everySet(size: number, kind: "both ways" | "either way"): Cuts[] {
  const cuts = linksOf(size).map(([from, to]) =>
    kind === "both ways" ? bit(from, to) | bit(to, from) : bit(from, to),
  );
  let sets = [0];
  for (const cut of new Set(cuts)) sets = sets.concat(sets.map((set) => set | cut));
  const ids = idsOf(size);
  return sets.filter((set) => ids.some((id) => isHub(size, set, id)));
}

/** Keeps one of each group of sets that differ only in the numbering of the nodes, and varies that numbering. */
export function distinctShapes(size: number, sets: readonly Cuts[]): Cuts[] {
  const [links, orders] = [linksOf(size), permutations(idsOf(size))];
  const seen = new Set<Cuts>();
  const shapes: Cuts[] = [];
  for (const set of sets) {
    if (seen.has(set)) continue;
    const cut = links.filter((link) => set & bit(...link));
    const group = orders.map((ids) =>
      cut.reduce((all, [from, to]) => all | bit(ids[from - 1] as number, ids[to - 1] as number), 0),
    );
    for (const twin of group) seen.add(twin);
    shapes.push(group[shapes.length % group.length] as Cuts);
  }
  return shapes;
}

function permutations(ids: readonly number[]): number[][] {
  if (ids.length === 0) return [[]];
  return ids.flatMap((id) =>
    permutations(ids.filter((other) => other !== id)).map((rest) => [id, ...rest]),
  );
}

/** Returns those of the sets under which nothing is committed in time, whether or not there was a leader before. */
export async function stalls(newNode: NewNode, size: number, sets: readonly Cuts[]) {
  const found: string[] = [];
  for (const cuts of sets)
    for (const when of ["at the start", "under a leader"])
      await simulate(cuts + Number(process.env["TEST_SEED"] ?? 1), async () => {
        const cluster = new Cluster({
          makeNode: newNode,
          voters: size,
          electionTimeoutMs: TIMEOUT_MS,
          heartbeatMs: TIMEOUT_MS / 3,
          network: { ...reliableNetwork, minDelayMs: 1, maxDelayMs: 2 },
        });
        await cluster.startAll();
        if (when === "under a leader") await cluster.leader().then(() => pause(20));
        const links = linksOf(size).filter((link) => cuts & bit(...link));
        for (const link of links) cluster.network.cutOneWay(...link);
        if (!(await commits(cluster, (id) => isHub(size, cuts, id))))
          found.push(`${links.map((link) => link.join("→")).join(" ")} cut ${when}`);
        await cluster.stopAll();
      });
  return found;
}

// A leader that is no hub gets no command, since that would make the logs unequal.
async function commits(cluster: Cluster, mayAsk: (id: number) => boolean): Promise<boolean> {
  const command = encodeCommand({ kind: "set", key: "x", value: "1" });
  for (const endMs = monotonicNow() + 10 * TIMEOUT_MS; monotonicNow() < endMs; await pause(50)) {
    const leader = cluster.leaderNow();
    if (leader === null || !mayAsk(leader)) continue;
    const [outcome] = await Promise.allSettled([cluster.node(leader).propose(command)]);
    if (outcome.status === "fulfilled") return monotonicNow() <= endMs;
  }
  return false;
}
