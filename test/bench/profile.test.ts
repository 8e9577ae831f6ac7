// The table of `--profile`.

import { expect, it } from "vitest";
import { selfTimes } from "../../bench/cli/profile.ts";

it("a profile adds up a function's samples over its callers, without idle time", () => {
  const node = (functionName: string, url: string, hitCount: number) => ({
    id: 0,
    hitCount,
    callFrame: { functionName, url, scriptId: "", lineNumber: 0, columnNumber: 0 },
  });
  const [csp, threads] = ["file:///a/csp/node.js", "file:///a/threads/node.js"];
  expect(
    selfTimes({
      nodes: [
        node("(idle)", "", 90),
        node("step", threads, 4),
        node("step", csp, 3),
        node("step", csp, 3),
      ],
    }),
  ).toEqual([
    { name: "step (csp/node)", share: 0.6 },
    { name: "step (threads/node)", share: 0.4 },
  ]);
});
