// Sends every sample by every route, and compares each outcome with that of a plain Worker. Prints a line for each
// difference, and then the counts. It also runs on Bun and Deno.

import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { GOMAXPROCS } from "../../../src/csp/parallel/index.ts";
import { main } from "../../../src/index.ts";
import { type Choice, make, type Outcome, openRoutes } from "./routes.ts";
import { type Sample, samples } from "./samples.ts";

/** Returns the summary of what postMessage delivers; undefined if it refuses the sample. */
async function delivered(oracle: Worker, { value, list }: Sample): Promise<string | undefined> {
  try {
    oracle.postMessage(value, list as never[]);
  } catch {
    return undefined;
  }
  return (await once(oracle, "message"))[0];
}

function faultOf(outcome: Outcome, expected: string | undefined): string | undefined {
  if ("lost" in outcome) return `lost: ${outcome.lost}`;
  if ("arrived" in outcome) {
    const isRight = expected === undefined || outcome.arrived === expected;
    return isRight ? undefined : `arrived as ${outcome.arrived}, not ${expected}`;
  }
  if (expected !== undefined) return `refused: ${outcome.refused}`;
  return outcome.hasMoved ? `refused after a buffer had moved: ${outcome.refused}` : undefined;
}

main(async () => {
  GOMAXPROCS(2);
  const oracle = new Worker(new URL(import.meta.url.replace(/compare(\.\w+)$/, "oracle$1")));
  const { routes, close } = openRoutes();
  const counts = { arrived: 0, refused: 0, lost: 0 };
  const choices = Object.keys(samples).flatMap((name): Choice[] =>
    [false, true].map((wrapped) => ({ name, wrapped })),
  );
  for (const choice of choices) {
    const sample = await make(choice).catch(() => undefined);
    if (sample === undefined) {
      console.log(`${choice.name}: this platform cannot make it`);
      continue;
    }
    const expected = await delivered(oracle, sample);
    for (const [route, send] of routes) {
      const outcome = await send(choice);
      counts[Object.keys(outcome)[0] as keyof typeof counts]++;
      const fault = faultOf(outcome, expected);
      if (fault !== undefined) console.log(`${JSON.stringify(choice)} as ${route}: ${fault}`);
    }
  }
  console.log(JSON.stringify(counts));
  await Promise.all([close(), oracle.terminate()]);
  process.exit(); // the streams that were not read keep their ports open
});
