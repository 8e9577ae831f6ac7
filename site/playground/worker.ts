/** The worker of the playground: runs one program, first under the given seed, then under many. */

import { beforeImmediates } from "./event-loop.ts"; // first, before the library
import { standardMembers } from "./globals.ts";
import { startHeartbeat } from "./heartbeat.ts";
import {
  type AddSwitchPoints,
  compile,
  type FindPlainFunctions,
  HEADER_LINES,
  lineOf,
} from "./program.ts";
import { failIfUnhandled, watchRejections } from "./rejections.ts";
import { type Recorded, record } from "./run.ts";
import { type Search, search } from "./search.ts";

/** Defined by the build: the names of `standardMembers` in Node. */
declare const NODE_MEMBERS: readonly string[] | undefined;

/** Defined by parser.ts, if the request `preempts`. */
declare const withSwitchPoints: AddSwitchPoints;
declare const plainFunctionsIn: FindPlainFunctions;

export interface WorkerRequest {
  readonly source: string;
  readonly seed: number;
  /** The number of seeds to search, as for `explore`. */
  readonly seeds: number;
  /** The time limit of the search, if not the usual one. */
  readonly timeoutMs?: number;
  readonly preempts?: boolean;
}

export type Answer =
  | { readonly kind: "alive" }
  | { readonly kind: "recorded"; readonly recorded: Recorded }
  | ({ readonly kind: "outcomes" } & Search)
  | { readonly kind: "refused"; readonly reason: string; readonly line?: number | undefined };

async function carryOut({
  source,
  seed,
  seeds,
  timeoutMs,
  preempts,
}: WorkerRequest): Promise<void> {
  const tell = (answer: Answer) => self.postMessage(answer);
  startHeartbeat(
    () => tell({ kind: "alive" }),
    (reason) => tell({ kind: "refused", reason }),
  );
  try {
    const program = preempts
      ? compile(source, withSwitchPoints, plainFunctionsIn)
      : compile(source);
    tell({ kind: "recorded", recorded: await record(program, seed) });
    tell({ kind: "outcomes", ...(await search(program, seeds, timeoutMs)) });
  } catch (error) {
    tell({ kind: "refused", reason: String(error), line: lineOf(error) ?? syntaxLineOf(error) });
  }
}

/** The engine gives the line of its own syntax errors, such as a name declared twice, only in an error event. */
function syntaxLineOf(error: unknown): number | undefined {
  if (!(error instanceof SyntaxError)) return undefined;
  let line: number | undefined;
  const note = (event: ErrorEvent): void => {
    event.preventDefault();
    line = event.lineno - HEADER_LINES;
  };
  self.addEventListener("error", note, { once: true });
  reportError(error);
  return line;
}

// A browser may be ahead of Node. A program that uses a newer method must fail here too.
if (typeof NODE_MEMBERS !== "undefined") {
  const members = standardMembers();
  for (const name of NODE_MEMBERS) members.delete(name);
  for (const [owner, key] of members.values()) Reflect.deleteProperty(owner, key);
}
watchRejections();
beforeImmediates(failIfUnhandled);
self.onmessage = ({ data }: MessageEvent<WorkerRequest>) => carryOut(data);
