/** `simulate FILE`: checks a user's copy of the small Raft, and prints the verdict. */

import { accessSync, constants, statSync } from "node:fs";
import { parse } from "node:path";
import { check } from "../../checker/check.ts";
import { EXTENSIONS, extensionOf } from "../../checker/extension.ts";
import type { Stage } from "../../checker/properties/stages.ts";
import type { Failure, Verdict } from "../../checker/report/failure.ts";
import { drawFailure } from "../../checker/report/picture.ts";
import { renderFailure, renderStages } from "../../checker/report/screen.ts";
import { invalidValue, jsonText, UsageError } from "../command-line.ts";
import { COMMAND, type Output } from "./output.ts";
import { fromUserFolder, quoted, REFERENCE } from "./paths.ts";
import { pictureSaver, type SavePicture } from "./picture-file.ts";

export const DEFAULT_SEEDS = 600;
/** The default search stops early on a slow machine, or for a program that sends many messages. */
const DEFAULT_BUDGET_MS = 15_000;

const GO_REPLAY =
  "In Go, a seed repeats the faults but not the order of select, so a failure may take a few tries.";

/** The expression for the temporary folder in each language, by file extension. */
const TEMPORARY_FOLDERS: Readonly<Record<string, string>> = {
  ".go": "os.TempDir()",
  ".py": "tempfile.gettempdir()",
};

export interface FileRequest {
  readonly file: string;
  /** Undefined for the default search. */
  readonly range: { readonly from: number; readonly seeds: number } | undefined;
  /** The last stage to check. */
  readonly stage: Stage;
  readonly transcript: boolean;
  readonly json: boolean;
  readonly out: string | undefined;
}

/** Returns the exit status. */
export async function checkFile(request: FileRequest, output: Output): Promise<number> {
  const { file, json, out } = request;
  const path = findProgram(file);
  const save = out === undefined ? undefined : pictureSaver(fromUserFolder(out));

  if (output.isTerminal && !request.transcript) output.err(`Checking ${file}`);
  const verdict = await runSeeds(path, request, output);
  if (output.isTerminal) output.err("\r\u001B[K");

  const { failure } = verdict;
  const interrupted = output.interrupted.aborted;
  const replay = failure && replayOf(file, failure);
  const picture =
    failure !== null && save !== undefined ? savePicture(save, path, failure, output) : null;
  if (json) {
    const details = failure && { ...failure, timeline: undefined, replay, picture };
    output.out(jsonText({ file, ...verdict, interrupted, failure: details }));
  } else {
    const lines =
      failure === null
        ? renderPass(request, verdict, interrupted)
        : [
            ...renderFailure(file, failure),
            "",
            ...renderStages(verdict),
            ...renderNextSteps(request, verdict, replay),
          ];
    if (save !== undefined)
      lines.push(picture === null ? "No timeline was written." : `Timeline: ${picture}`);
    output.out(`${lines.join("\n")}\n`);
  }
  if (failure !== null) return 1;
  return interrupted ? 130 : 0;
}

function replayOf(file: string, { seed, upToStage }: Failure): string | null {
  if (seed === null) return null;
  const stage = upToStage === "restarts" ? "" : ` --stage ${upToStage}`;
  return `${COMMAND} ${quoted(file)}${stage} --seed ${seed}`;
}

function findProgram(file: string): string {
  const path = fromUserFolder(file);
  try {
    accessSync(path, constants.R_OK);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    throw new UsageError(
      code === "ENOENT" ? `${path} does not exist` : `cannot read ${path} (${code})`,
    );
  }
  if (statSync(path).isFile() && EXTENSIONS.includes(extensionOf(path))) return path;
  throw invalidValue("FILE", `a file that ends in one of ${EXTENSIONS.join(", ")}`, file);
}

function runSeeds(path: string, request: FileRequest, output: Output): Promise<Verdict> {
  const { from = 1, seeds = DEFAULT_SEEDS } = request.range ?? {};
  const budgetMs = request.range === undefined ? DEFAULT_BUDGET_MS : null;
  const job = {
    path,
    from,
    seeds,
    stage: request.stage,
    budgetMs,
    transcript: request.transcript && !request.json,
  };
  return check(job, output.interrupted, ({ text, seed, verdict }) => {
    if (text !== undefined) output.out(text);
    if (!output.isTerminal || job.transcript || seed === undefined || verdict === undefined) return;
    if (verdict.clock === "virtual" && seed % 10 !== 0) return;
    const progress = verdict.failure
      ? "Found a failure; looking for a shorter one"
      : `${count(verdict.passed, "seed")} passed in ${verdict.clock} time`;
    output.err(`\r\u001B[K${progress}`);
  });
}

/** A picture that cannot be saved must not cost the user the report. */
function savePicture(
  save: SavePicture,
  path: string,
  failure: Failure,
  { err }: Output,
): string | null {
  if (failure.timeline === undefined) return null;
  const svg = drawFailure(failure, failure.timeline);
  try {
    return save(`${parse(path).name}-timeline`, svg);
  } catch (error) {
    err(`simulate: cannot write the timeline: ${(error as Error).message}\n`);
    return null;
  }
}

const count = (n: number, noun: string): string =>
  `${n.toLocaleString("en-US")} ${noun}${n === 1 ? "" : "s"}`;

export function renderPass(
  { file, range, stage }: FileRequest,
  verdict: Verdict,
  interrupted: boolean,
): string[] {
  const { passed, elections, commits } = verdict;
  const isRealTime = verdict.clock === "real";
  const runs = count(passed, isRealTime ? "run" : "seed");
  if (interrupted)
    return [`Interrupted after ${runs} of ${file}, with no violation so far.`, ...verdict.notes];
  const headline = `PASS ${file}: no safety or liveness violation in ${runs} (${count(elections, "election")}, ${count(commits, "commit")}).`;
  const lines = [headline, ...renderStages(verdict)];
  const command = `  ${COMMAND} ${quoted(file)}`;
  if (stage === "elections")
    lines.push(
      "Fill in the gaps marked TODO(replication), and then run:",
      `${command} --stage replication`,
    );
  if (stage === "replication")
    lines.push("Restarts may need no new code. To check them, run:", command);
  if (range?.seeds === 1 && !isRealTime && extensionOf(file) === ".go") lines.push(GO_REPLAY);
  if (range !== undefined || isRealTime) return lines;
  const limit =
    passed < DEFAULT_SEEDS ? `The search used its ${DEFAULT_BUDGET_MS / 1000} s of CPU time. ` : "";
  return [
    ...lines,
    `${limit}This is evidence, not proof. To search ten times as long, add --seeds ${10 * passed}.`,
  ];
}

function renderNextSteps(
  { file, transcript, out }: FileRequest,
  { failure, clock }: Verdict,
  replay: string | null,
): string[] {
  if (failure?.property === "Invalid program")
    return [`See "What the checker needs" in ${REFERENCE}`];
  const folder = TEMPORARY_FOLDERS[extensionOf(file)];
  const lines = folder
    ? [`If your Raft writes files, they belong in ${folder}, which is empty in each run.`]
    : [];
  if (replay === null) return lines;
  lines.push(`${clock === "real" ? "Run the scenario again" : "Replay"}: ${replay}`);
  if (clock === "virtual" && extensionOf(file) === ".go") lines.push(GO_REPLAY);
  if (!transcript && out === undefined)
    lines.push(
      "Add --transcript for every event and your own output, or --out failure.svg for a timeline.",
    );
  return lines;
}
