// A variant of a channel workload is one line of TypeScript, so Go and Python must run it without an entry of their own.

import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import { buildGo, findPython } from "../../bench/build.ts";
import { sumBelow } from "../../bench/harness/size.ts";
import { ROOT } from "../../src/tools/root.ts";

const SUITE = `${ROOT}/bench/suites/channels`;

it.for([
  ["Go", () => buildGo(`${SUITE}/go`, "channels", new AbortController().signal)],
  ["Python", () => findPython(`${SUITE}/python/main.py`)],
] as const)(
  "%s runs a new size of stream and wake",
  { timeout: 120_000 },
  async ([, find], { skip }) => {
    const found = await find();
    if ("kind" in found && found.kind === "not installed") return skip();
    const [program = "", ...args] = "command" in found ? found.command : [];
    const output = execFileSync(
      program,
      [...args, "--effort", "quick", "stream-7=80", "wake-80=80"],
      { encoding: "utf8" },
    );
    expect(
      output
        .trim()
        .split("\n")
        .map((line) => JSON.parse(line)),
    ).toMatchObject([
      { workload: "stream-7", answer: sumBelow(80) },
      { workload: "wake-80", answer: sumBelow(80) },
    ]);
  },
);
