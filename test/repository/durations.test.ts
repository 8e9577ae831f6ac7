// The public `now()` jumps when the system's clock is set forward, so src measures durations with runtime/time/clock.ts.
// @module-tag slow

import { posix } from "node:path";
import { parseSync } from "oxc-parser";
import { expect, it } from "vitest";
import { root, type SourceFile, sourceFiles } from "./sources.ts";

const exporters = ["src/index.ts", "src/gen.ts", "src/csp/time/index.ts", "src/csp/time/now.ts"];
const jumping = ["now", "currentTime", "until"];
/** These send the current time to the program, and measure nothing with it. */
const senders = ["src/csp/time/ticker.ts", "src/csp/time/timer.ts"];

function importsJumpingClock({ path, text }: SourceFile): boolean {
  return parseSync(path, text).module.staticImports.some(
    ({ moduleRequest, entries }) =>
      exporters.includes(posix.join(path, "..", moduleRequest.value)) &&
      // A whole module has no name.
      entries.some(
        ({ importName: { name }, isType }) => !isType && jumping.includes(name ?? "now"),
      ),
  );
}

it("only timers and tickers import the clock that jumps", () => {
  const importers = sourceFiles(root, ["src"]).filter(importsJumpingClock);
  // The loader only hands whole entry points to a reader's program.
  const loader = "src/tools/checker/typescript/program.ts";
  expect(importers.map(({ path }) => path)).toEqual([...senders, loader]);
});

it.each([
  ['import { now } from "../../csp/time/index.ts";', true],
  ['import { sleep, now as time } from "../../index.ts";', true],
  ['import * as time from "../../csp/time/now.ts";', true],
  ['import { monotonicNow } from "../runtime/time/clock.ts";', false],
  ['import { sleep } from "../../csp/time/index.ts";', false],
])("%s counts as such an import: %s", (text, counts) => {
  expect(importsJumpingClock({ path: "src/extras/nats/lease.ts", text })).toBe(counts);
});
