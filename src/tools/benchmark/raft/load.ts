/**
 * Generates the load on a cluster, within the measured process. By default the loop is closed: each client proposes a
 * command, waits for its result and proposes the next. The parent sends an instruction with the load of each slice
 * (slices.ts). bench/harness has the same for Go and Python.
 *
 * Invariant: the processor time of a load runs from its first measured slice to its report, so it includes what a
 * cluster and its garbage collector do between slices. Its wall time is that of the slices alone, so their quotient is
 * not a share of the core.
 */

import { processorMs } from "../../cpu-time.ts";
import { isAlone, nextSlice, peakBytes } from "../processes/slice.ts";
import { quantile, sum } from "../statistics.ts";
import { type Loaded, type Offer, offerLoad } from "./open-loop.ts";

/**
 * The load of one slice. As a line, `run 256 10` means that 256 clients commit 10 commands each, and `warm 256 10` is
 * the same without being measured. `forMs` and `rate` may follow.
 */
export interface Instruction extends Offer {
  readonly isMeasured: boolean;
  /** Set for the warm-up of V8, which may leave out a delay. Its line starts with `compile`. */
  readonly isCompiling?: boolean;
  /** The number of commands of each client. */
  readonly each: number;
}

/** The instruction that ends the measurement of a load. */
export const REPORT = "report";

export function lineOf(instruction: Instruction): string {
  const { isMeasured, isCompiling, clients, each, forMs, rate } = instruction;
  const kind = isMeasured ? "run" : isCompiling ? "compile" : "warm";
  return [kind, clients, each, forMs, rate].join(" ").trimEnd();
}

export type { Loaded };

/** The messages that the nodes of a cluster have sent to each other. */
export interface Traffic {
  readonly messages: number;
  /** The messages that found an inbox full; missing if the cluster does not tell. */
  readonly drops?: number;
  /** The elections that were won; missing if a leader change voids the measurement. */
  readonly elections?: number;
}

export interface Loadable {
  load(instruction: Instruction): Promise<Loaded>;
  traffic(): Promise<Traffic>;
}

/** The line that a process prints for each load. */
export interface CommitsLine extends Traffic {
  readonly clients: number;
  readonly commits: number;
  /** The throughput, by the wall time of the measured slices. */
  readonly commitsASecond: number;
  readonly processorMs: number;
  readonly hasStalled?: true;
  /** The size of the messages over TCP; missing if they have no encoding. */
  readonly bytes?: number;
  /** The peak resident memory of the process up to the end of this load; missing outside Linux. */
  readonly peakBytes?: number | undefined;
  /** The p99 of an open loop's lateness. */
  readonly latenessUs?: number;
  /** The latency at each quantile of LATENCY_SHARES. */
  readonly latencyUs: readonly number[];
  /** The same for an open loop whose commands do nothing. */
  readonly floorUs?: readonly number[];
}

/** The reported quantiles of the latencies. */
export const LATENCY_SHARES: readonly number[] = [
  0, 0.01, 0.05, 0.25, 0.5, 0.75, 0.95, 0.99, 0.999, 1,
];

/**
 * The latency of one command in this many is measured, or of every command if a slice has fewer. The number is a prime,
 * so that the sample favours no client.
 */
const SAMPLED_EVERY = 17;

/** Proposes the command number `sequence` of a client, and resolves once it is applied. */
export type Propose = (client: number, sequence: number) => Promise<unknown>;

/** Runs `client` side by side for each number below `count`. */
export type RunAll = (count: number, client: (id: number) => Promise<void>) => Promise<unknown>;

const asPromises: RunAll = (count, client) => {
  const running: Promise<void>[] = [];
  for (let id = 0; id < count; id++) running.push(client(id));
  return Promise.all(running);
};

/**
 * Clients that continue their sequence numbers from slice to slice. Unlike a goroutine in Go, an async function has no
 * stack to grow, so each slice calls it anew.
 */
export class Clients {
  /** The number of commands that each client has proposed. */
  readonly sequences: number[];
  #proposed = 0;

  constructor(count: number) {
    this.sequences = new Array<number>(count).fill(0);
  }

  async run(instruction: Instruction, propose: Propose, runAll = asPromises): Promise<Loaded> {
    const { sequences } = this;
    const { clients, each, rate } = instruction;
    if (rate)
      return offerLoad(instruction, (client) => propose(client, ++(sequences[client] as number)));
    const latenciesMs: number[] = [];
    const isShort = clients * each < SAMPLED_EVERY;
    const runClient = async (client: number): Promise<void> => {
      for (let i = 0; i < each; i++) {
        const beganMs = this.#proposed++ % SAMPLED_EVERY === 0 || isShort ? performance.now() : 0;
        await propose(client, ++(sequences[client] as number));
        if (beganMs > 0) latenciesMs.push(performance.now() - beganMs);
      }
    };
    const beganMs = performance.now();
    await runAll(clients, runClient);
    return { wallMs: performance.now() - beganMs, latenciesMs, commits: clients * each };
  }
}

/** The load of a process that was started by hand. */
export interface LoadAlone {
  readonly clients: number;
  readonly warmMs: number;
  readonly runMs: number;
}

/** Carries out the instruction of each slice until there are no more. Returns a line for each report. */
export async function followInstructions(
  cluster: Loadable,
  alone: LoadAlone,
): Promise<CommitsLine[]> {
  const lines: CommitsLine[] = [];
  let window: Window | null = null;
  for await (const instruction of isAlone() ? ownInstructions(alone) : parentsInstructions()) {
    if (instruction === REPORT) {
      if (window !== null) lines.push(await closed(window, processorMs(), await cluster.traffic()));
      window = null;
    } else if (instruction.isMeasured) {
      window ??= {
        instruction,
        slices: [],
        before: await cluster.traffic(),
        beganMs: processorMs(),
      };
      window.slices.push(await cluster.load(instruction));
    } else await cluster.load(instruction);
  }
  return lines;
}

/**
 * Measures the floor: the latency that the load generator alone causes, with commands that do nothing. This comes after
 * the real measurement, since V8 compiles the generator anew for the empty command.
 */
async function measureFloor(instruction: Instruction): Promise<readonly number[]> {
  const nothing = async (): Promise<void> => {};
  await offerLoad({ ...instruction, forMs: (instruction.forMs ?? 0) / 8 }, nothing);
  return quantilesUs((await offerLoad(instruction, nothing)).latenciesMs);
}

function quantilesUs(latenciesMs: readonly number[]): readonly number[] {
  const sorted = Float64Array.from(latenciesMs).sort();
  return LATENCY_SHARES.map(
    (share) => 1_000 * (sorted[Math.floor(share * (sorted.length - 1))] ?? 0),
  );
}

/** The measured slices of one load. */
interface Window {
  /** That of its first slice. All have the same clients. */
  readonly instruction: Instruction;
  readonly slices: Loaded[];
  readonly before: Traffic;
  readonly beganMs: number;
}

async function closed(window: Window, endedMs: number, after: Traffic): Promise<CommitsLine> {
  // Read first, since sorting the latencies takes memory too.
  const peak = peakBytes();
  const { instruction, slices, before, beganMs } = window;
  const { messages, drops, elections } = after;
  const commits = sum(slices.map((slice) => slice.commits));
  const lateness = slices.flatMap((slice) => slice.latenessMs ?? []);
  return {
    clients: instruction.clients,
    commits,
    commitsASecond: (1_000 * commits) / sum(slices.map((slice) => slice.wallMs)),
    processorMs: endedMs - beganMs,
    messages: messages - before.messages,
    ...(drops !== undefined && { drops: drops - (before.drops ?? 0) }),
    ...(elections !== undefined && { elections: elections - (before.elections ?? 0) }),
    ...(slices.some((slice) => slice.hasStalled) && { hasStalled: true }),
    peakBytes: peak,
    ...(lateness.length > 0 && { latenessUs: 1_000 * quantile(lateness, 0.99) }),
    latencyUs: quantilesUs(slices.flatMap((slice) => slice.latenciesMs)),
    ...(instruction.rate && { floorUs: await measureFloor(instruction) }),
  };
}

type Step = Instruction | typeof REPORT;

async function* parentsInstructions(): AsyncGenerator<Step> {
  for (let line = await nextSlice(); line !== null; line = await nextSlice()) {
    const [kind, ...numbers] = line.split(" ");
    const [clients = 0, each = 0, forMs = 0, rate = 0] = numbers.map(Number);
    const [isMeasured, isCompiling] = [kind === "run", kind === "compile"];
    yield kind === REPORT ? REPORT : { isMeasured, isCompiling, clients, each, forMs, rate };
  }
}

function* ownInstructions({ clients, warmMs, runMs }: LoadAlone): Generator<Step> {
  const each = Math.ceil(1_000 / clients);
  for (const isMeasured of [false, true]) {
    const endMs = performance.now() + (isMeasured ? runMs : warmMs);
    do yield { isMeasured, clients, each };
    while (performance.now() < endMs);
  }
  yield REPORT;
}
