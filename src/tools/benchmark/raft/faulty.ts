/**
 * A cluster on one event loop whose network delays and loses messages, and whose clients retry after a leader change.
 *
 * Invariants:
 * - The faults apply only while something is measured. The warm-up and the final check of the replicas run at full
 *   speed.
 * - Clusters with the same seed lose the same messages of each link, counted from the start of a measurement.
 * - Each command is applied exactly once: a client retries until it is confirmed, and the state machine skips repeats.
 */

import { setTimeout as sleep } from "node:timers/promises";
import type { Transport } from "../../../raft/transport/index.ts";
import { commandOf, type Digest } from "./applied-commands.ts";
import { awaitLeader, isLeaderLost, TIMEOUT_MS, type TrafficWithBytes } from "./cluster.ts";
import { EventLoopCluster } from "./event-loop.ts";
import type { Instruction, Loaded } from "./load.ts";
import { offerLoad } from "./open-loop.ts";

/**
 * Under heavy loss, the last commands of a slice might never commit. The network heals this long after the slice's end.
 */
const GRACE_MS = 2_000;

export class FaultyCluster extends EventLoopCluster {
  readonly #sequences = new Array<number>(this.settings.clients).fill(0);
  /** The search for a new leader, which all clients share. */
  #search: Promise<unknown> | null = null;
  /** The number of messages on each link since the faults began; null while they are off. */
  #sent: Uint32Array | null = null;

  protected override endpoint(id: number): Transport {
    const endpoint = super.endpoint(id);
    const { nodes, seed, loss = 0 } = this.settings;
    const isLost = (link: number): boolean =>
      this.#sent !== null && drawOf(seed, link, (this.#sent[link] as number)++) < loss;
    return {
      open: (receiver) => endpoint.open(receiver),
      close: () => endpoint.close(),
      send(message) {
        if (!isLost((id - 1) * nodes + message.to - 1)) endpoint.send(message);
      },
    };
  }

  override start(): Promise<void> {
    this.#setFaults(false);
    return super.start();
  }

  override async propose(command: Uint8Array): Promise<number> {
    for (const endMs = performance.now() + TIMEOUT_MS; ;) {
      try {
        return await super.propose(command);
      } catch (error) {
        if (performance.now() > endMs) throw error;
        await this.#recoverFrom(error);
      }
    }
  }

  override async load(instruction: Instruction): Promise<Loaded> {
    const { isMeasured, forMs = 0, rate } = instruction;
    this.#setFaults(isMeasured);
    const healing = setTimeout(() => this.#setFaults(false), forMs + GRACE_MS);
    try {
      const loaded = await (rate
        ? offerLoad(instruction, (client) => this.propose(this.#nextCommand(client)))
        : this.#closedLoop(instruction));
      return { ...loaded, hasStalled: isMeasured && this.#sent === null };
    } finally {
      clearTimeout(healing);
      this.#setFaults(false);
    }
  }

  #nextCommand(client: number): Uint8Array {
    const { commandBytes, allocation } = this.settings;
    return commandOf(client, ++(this.#sequences[client] as number), commandBytes, allocation);
  }

  async #closedLoop({ clients, each, forMs = 0 }: Instruction): Promise<Loaded> {
    const latenciesMs: number[] = [];
    const beganMs = performance.now();
    const runClient = async (client: number): Promise<void> => {
      let nowMs = performance.now();
      for (let done = 0; done < each || nowMs < beganMs + forMs; done++) {
        const sentMs = nowMs;
        const command = this.#nextCommand(client);
        // The first attempt avoids the extra promise of `this.propose`, which a reliable cluster does not pay for.
        try {
          await super.propose(command);
        } catch (error) {
          await this.#recoverFrom(error);
          await this.propose(command);
        }
        nowMs = performance.now();
        latenciesMs.push(nowMs - sentMs);
      }
    };
    await Promise.all(Array.from({ length: clients }, (_, client) => runClient(client)));
    return { wallMs: performance.now() - beganMs, latenciesMs, commits: latenciesMs.length };
  }

  override stopLeader(): void {
    this.#setFaults(true);
    super.stopLeader();
  }

  override digests(): Promise<readonly Digest[]> {
    this.#setFaults(false);
    return super.digests();
  }

  override async traffic(): Promise<TrafficWithBytes> {
    return { ...(await super.traffic()), elections: this.elections };
  }

  /** Waits for a leader if `error` means that there is a new one, and throws it otherwise. */
  #recoverFrom(error: unknown): Promise<unknown> {
    if (!isLeaderLost(error)) throw error;
    this.#search ??= sleep(1)
      .then(() => awaitLeader(this))
      .finally(() => {
        this.#search = null;
      });
    return this.#search;
  }

  #setFaults(areOn: boolean): void {
    this.setDelay(areOn ? this.settings.delayMs : 0);
    this.#sent = areOn ? new Uint32Array(this.settings.nodes ** 2) : null;
  }
}

/** Returns a pseudorandom number from 0 to 1 that depends only on its arguments. */
export function drawOf(seed: number, link: number, count: number): number {
  return (mixed(mixed(mixed(seed) + link) + count) >>> 0) / 2 ** 32;
}

/** The finalizer of MurmurHash3. */
function mixed(word: number): number {
  const first = Math.imul(word ^ (word >>> 16), 0x85eb_ca6b);
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2_ae35);
  return second ^ (second >>> 16);
}
