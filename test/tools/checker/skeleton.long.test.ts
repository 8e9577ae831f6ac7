// A skeleton is the small Raft without its rules: it compiles, cites the paper, and fails at the first stage.

import { join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { skeletonOf, standaloneSource } from "../../../src/tools/checker/skeleton/generate.ts";
import { simulate } from "../../../src/tools/cli/simulate.ts";
import { ROOT, readText } from "../../../src/tools/root.ts";
import { runCaptured } from "../../run-captured.ts";
import { runSync } from "../../run-program.ts";
import { folderWith } from "../../temporary-folder.ts";
import { useToolchain, verdictOf } from "./programs.ts";

const SKELETONS = [
  ["raft.ts", "mine.ts", "channels"],
  ["raft.threads.ts", "mine.ts", "locks"],
  ["raft.go", "mine.go", "channels"],
  ["variants/raft_mutex.go", "MINE.GO", "locks"],
  ["variants/raft_queue.py", "MINE.PY", "channels"],
  ["raft.py", "mine.py", "locks"],
] as const;

describe.for(SKELETONS)("the skeleton of %s", ([file, name, style]) => {
  it("runs, and is told to start with elections", async (context) => {
    await useToolchain(context, file, 1);
    const path = join(folderWith({}), name);
    expect((await run(["--init", path, "--style", style])).status).toBe(0);
    expect(readText(path)).toBe(skeletonOf(file));
    expect(await verdictOf(context, path, { seeds: 1 })).toMatchObject({
      stages: { elections: "failed" },
      failure: {
        property: "No leader",
        message: expect.stringMatching(/No node sent a RequestVote[^\n]*$/),
      },
    });
  });

  it("cites the paper in each gap, and gives no rule away", () => {
    const skeleton = skeletonOf(file);
    const gaps = skeleton.match(/TODO\(.*(\n\s*(\/\/|#) (?!TODO).*)*/g) ?? [];
    expect(gaps).toHaveLength(15);
    for (const gap of gaps) expect(gap).toMatch(/§\d/);
    expect(skeleton).not.toMatch(/up_?to_?date|term [<>] |\.match_?index|\.majority[^ ]/i);
  });

  it("does not describe itself by another language", () => {
    expect(skeletonOf(file)).not.toMatch(/idiom/);
  });

  it("cannot drift from the example", () => {
    const source = standaloneSource(file);
    expect(skeletonOf(file, source.replace("1024", "4096"))).toContain("4096");
    expect(() => skeletonOf(file, source.replaceAll("votes", "ballots"))).toThrow(
      /lacks the name votes/,
    );
  });
});

it.for([
  ["a.ts", "raft.ts"],
  ["a.go", "raft.go"],
  ["a.py", "raft.py"],
] as const)("writes %s from %s without a style", async ([name, file]) => {
  const path = join(folderWith({}), name);
  await run(["--init", path]);
  expect(readText(path)).toBe(skeletonOf(file));
});

it("merges Python's Raft with a queue into one correct file that has no lock", async (context) => {
  await useToolchain(context, "raft.py");
  const source = standaloneSource("variants/raft_queue.py");
  expect(source).not.toMatch(/Lock|self\.lock|Condition|import raft/);
  const verdict = await verdictOf(context, join(folderWith({ "mine.py": source }), "mine.py"));
  expect(verdict).toMatchObject({ failure: null, passed: 14 });
});

it("warns of nil maps and shared slices only in Go", () => {
  expect(skeletonOf("raft.go")).toMatch(/starts as nil.*is not a copy/s);
  expect(skeletonOf("raft.py")).not.toMatch(/starts as nil|is not a copy/);
});

it("type-checks the TypeScript skeletons", () => {
  const paths = {
    "goroutine-kit": [join(ROOT, "src/index.ts")],
    "goroutine-kit/*": [join(ROOT, "src/*/index.ts")],
  };
  const compilerOptions = {
    paths,
    noEmit: true,
    noUnusedLocals: false,
    noUnusedParameters: false,
    isolatedDeclarations: false,
    typeRoots: [join(ROOT, "node_modules/@types")],
  };
  const folder = folderWith({
    "csp.mts": skeletonOf("raft.ts"),
    "threads.mts": skeletonOf("raft.threads.ts"),
    "tsconfig.json": JSON.stringify({ extends: join(ROOT, "tsconfig.base.json"), compilerOptions }),
  });
  const tsc = join(ROOT, "node_modules/typescript/bin/tsc");
  expect(runSync(process.execPath, [tsc, "-p", folder])).toMatchObject({
    stdout: "",
    status: 0,
  });
});

function run(args: readonly string[]) {
  const interrupted = new AbortController().signal;
  return runCaptured((output) => simulate(args, { ...output, isTerminal: false, interrupted }));
}

it("writes and finds a relative path in the folder where npm was started, and overwrites nothing", async () => {
  const folder = folderWith({ "taken.ts": "mine" });
  vi.stubEnv("INIT_CWD", folder);
  vi.stubEnv("npm_lifecycle_event", "simulate");
  vi.stubEnv("npm_package_json", join(ROOT, "package.json"));
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(await run(["--init", "taken.ts"])).toMatchObject({
    status: 2,
    err: expect.stringContaining("already exists"),
  });
  expect((await run(["--init", "taken.ts/a.ts"])).err).toContain("cannot write");
  expect(readText(join(folder, "taken.ts"))).toBe("mine");
  expect((await run(["--init", "lab/new.ts", "--style", "locks"])).status).toBe(0);
  expect(readText(join(folder, "lab/new.ts"))).toMatch(
    /goroutine-kit\/threading.*TODO\(elections\)/s,
  );
  expect((await run(["lab/new.ts", "--seed", "1"])).out).toMatch(
    /^FAIL lab.new.ts: No leader.*\nNodes \(all logs are empty\):\n +node +role +term +applied\n/s,
  );
});
