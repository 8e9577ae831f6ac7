/** The worker of the playground: runs one program, first under the given seed, then under many. */

import { compile, HEADER_LINES, lineOf } from "./program.ts";
import { type Recorded, record, run } from "./run.ts";

export interface Order {
  readonly source: string;
  readonly seed: number;
  /** The most seeds to try. */
  readonly seeds: number;
}

/** An outcome with the first seed that produces it. */
export interface Counted {
  readonly text: string;
  readonly failed: boolean;
  readonly seed: number;
  count: number;
}

export type Answer =
  | { readonly kind: "started" }
  | { readonly kind: "recorded"; readonly recorded: Recorded }
  | {
      readonly kind: "outcomes";
      readonly seeds: number;
      readonly outcomes: readonly Counted[];
    }
  | { readonly kind: "refused"; readonly reason: string; readonly line?: number | undefined };

/** No further seeds are tried after this time. */
const PATIENCE_MS = 2000;

async function carryOut({ source, seed, seeds }: Order): Promise<void> {
  const tell = (answer: Answer) => self.postMessage(answer);
  tell({ kind: "started" });
  try {
    const program = compile(source);
    tell({ kind: "recorded", recorded: await record(program, seed) });
    const outcomes = new Map<string, Counted>();
    const begun = performance.now();
    let tried = 0;
    while (tried < seeds && performance.now() - begun < PATIENCE_MS) {
      const { lines, failure } = await run(program, tried);
      const text = [...lines, failure.split("\n")[0] ?? ""]
        .filter((line) => line !== "")
        .join("\n");
      const known = outcomes.get(text);
      if (known === undefined)
        outcomes.set(text, { text, failed: failure !== "", seed: tried, count: 1 });
      else known.count++;
      tried++;
    }
    const sorted = [...outcomes.values()].sort((one, other) => other.count - one.count);
    tell({ kind: "outcomes", seeds: tried, outcomes: sorted });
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

self.onmessage = ({ data }: MessageEvent<Order>) => carryOut(data);
