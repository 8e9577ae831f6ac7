/**
 * `simulate`: runs clusters of Raft nodes in virtual time, with every fault the simulator knows, seed after
 * seed, in either style or both. Given a file, it checks that copy of the small Raft instead (simulate/file.ts).
 * Exit status: 0, every seed kept every property; 1, a seed did not, and the report says how to replay it;
 * 2, invalid command line; 130, interrupted, and every seed that ran until then kept every property.
 */

import { STAGES, type Stage } from "../checker/properties/stages.ts";
import {
  runCommand,
  runIfMain,
  UsageError,
  unknownChoice,
  type Values,
  wholeNumber,
} from "./command-line.ts";
import { checkFile, DEFAULT_SEEDS, type FileRequest } from "./simulate/file.ts";
import type { Request } from "./simulate/full-raft.ts";
import { initFile } from "./simulate/init.ts";
import type { Output } from "./simulate/output.ts";
import { readStyle } from "./style.ts";

const LARGEST_SEED = 0xffff_ffff;

const HELP = `usage: goroutine-kit simulate [--seeds N] [--from SEED] [--style channels|locks]
                              [--json]
       goroutine-kit simulate --seed SEED [--style channels|locks]
                              [--transcript] [--json]
       goroutine-kit simulate --bugs [--style channels|locks] [--json]
       goroutine-kit simulate --init FILE [--style channels|locks]
       goroutine-kit simulate FILE [--stage NAME] [--seeds N] [--from SEED]
                              [--out PATH] [--json]
       goroutine-kit simulate FILE [--stage NAME] --seed SEED [--transcript]
                              [--out PATH] [--json]

With FILE, checks your own small Raft in TypeScript, Go or Python, and explains
the shortest failure it finds. It runs in virtual time, which needs Go 1.25 or
later for Go. A seed replays TypeScript and Python exactly; in Go it repeats the
faults, but not the order of select. See docs/raft-exercises.md for the course,
and docs/raft-checker.md for the reference.

Without FILE, tests the library's full Raft in virtual time, with lost, late and
duplicated messages, partitions, power failures, torn writes, clock drift, and
membership and leader changes. Each seed is deterministic. Raft's properties are
checked at every step; at the end the cluster must recover, and the client
history must be linearizable. A run of 100 seeds or more also fails if it misses
one of the expected rare states.

  --init FILE       write a skeleton to fill in, as a new .ts, .go or .py file
  --stage NAME      check FILE only up to this stage:
                    ${STAGES.join(", ")} (default)
  --seeds N         run N seeds (default 100; with FILE, up to ${DEFAULT_SEEDS})
  --from SEED       start with this seed (default 1)
  --seed SEED       run only this seed
  --transcript      print every event of the run
  --bugs            plant known bugs, one at a time, and report which seed finds
                    each
  --forward         test the library's Raft with forwardProposals and clients on
                    every node
  --style NAME      channels or locks: the style of the skeleton, or the only
                    one of the library's Rafts to test
  --out PATH        draw the failure of FILE as a timeline, in this .svg file or
                    in a new file in this folder
  --json            print the result as JSON
  --help            print this text
`;

const OPTIONS = {
  json: "boolean",
  transcript: "boolean",
  bugs: "boolean",
  forward: "boolean",
  seeds: "string",
  from: "string",
  seed: "string",
  style: "string",
  out: "string",
  init: "string",
  stage: "string",
} as const;

/** Runs the command and returns its exit status. Rejects only because of a bug in this package. */
export function simulate(args: readonly string[], output: Output): Promise<number> {
  const command = { name: "simulate", help: HELP, options: OPTIONS, positionals: true };
  return runCommand(command, args, output, async (values, files) => {
    if (values.init !== undefined) {
      refuseBesideInit(values, files);
      return initFile(values.init, readStyle(values.style), output);
    }
    if (files.length > 0) return checkFile(fileRequestOf(values, files), output);
    if (values.out !== undefined) throw new UsageError("--out needs a FILE");
    if (values.stage !== undefined) throw new UsageError("--stage needs a FILE");
    const request = requestOf(values, 100);
    // Loaded on demand, since checking a file needs none of the full Raft.
    return (await import("./simulate/full-raft.ts")).testFullRaft(request, output);
  });
}

/** @throws {UsageError} if a value is out of range. */
function requestOf(values: Values<typeof OPTIONS>, defaultSeeds: number): Request {
  const { json, transcript, bugs, forward, seeds, from, seed } = values;
  const style = readStyle(values.style);
  const rafts = style === undefined ? (["csp", "threads"] as const) : [style];
  const common = { rafts, json, forward };
  const hasRange = seeds !== undefined || from !== undefined;
  if (bugs) {
    if (hasRange || seed !== undefined || transcript)
      throw new UsageError("--bugs chooses its own seeds; leave out --seed, --seeds and --from");
    return { kind: "bugs", ...common };
  }
  if (seed !== undefined) {
    if (hasRange) throw new UsageError("--seed cannot be combined with --seeds or --from");
    return {
      kind: "one",
      seed: wholeNumber("--seed", seed, 0, LARGEST_SEED),
      transcript,
      ...common,
    };
  }
  if (transcript) throw new UsageError("--transcript needs --seed");
  const first = wholeNumber("--from", from ?? "1", 0, LARGEST_SEED);
  const count = wholeNumber("--seeds", seeds ?? `${defaultSeeds}`, 1, LARGEST_SEED);
  if (first + count - 1 > LARGEST_SEED)
    throw new UsageError(
      `the last seed would be ${first + count - 1}; the largest is ${LARGEST_SEED}`,
    );
  return { kind: "many", from: first, seeds: count, ...common };
}

function fileRequestOf(values: Values<typeof OPTIONS>, files: readonly string[]): FileRequest {
  const [file = ""] = files;
  if (files.length > 1) throw new UsageError(`expected one FILE, but got ${files.join(", ")}`);
  const request = requestOf(values, DEFAULT_SEEDS);
  const misplaced = (["forward", "bugs", "style"] as const).find((name) => values[name]);
  if (misplaced !== undefined)
    throw new UsageError(`--${misplaced} applies to the library's Raft, not to a FILE`);
  const { json, transcript, out } = values;
  const common = { file, stage: stageNamed(values.stage), json, transcript, out };
  if (request.kind === "one") return { ...common, range: { from: request.seed, seeds: 1 } };
  if (request.kind === "many" && (values.seeds ?? values.from) !== undefined)
    return { ...common, range: { from: request.from, seeds: request.seeds } };
  return { ...common, range: undefined };
}

function refuseBesideInit(values: Values<typeof OPTIONS>, files: readonly string[]): void {
  const flags = Object.entries(values)
    .filter(
      ([name, value]) =>
        name !== "init" && name !== "style" && value !== undefined && value !== false,
    )
    .map(([name]) => `--${name}`);
  const others = [...flags, ...files];
  if (others.length > 0)
    throw new UsageError(`--init only writes a file; leave out ${others.join(", ")}`);
}

function stageNamed(name = "restarts"): Stage {
  const stage = STAGES.find((one) => one === name);
  if (stage === undefined) throw unknownChoice("--stage", name, STAGES);
  return stage;
}

await runIfMain(import.meta, simulate);
