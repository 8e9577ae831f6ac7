// The clusters report what really happened, and read their nodes' state without a data race.

import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { transform } from "esbuild";
import { expect, it } from "vitest";
import { compile } from "../../site/playground/program.ts";
import { run } from "../../site/playground/run.ts";
import { findPython } from "../../src/tools/python.ts";
import { ROOT, readText } from "../../src/tools/root.ts";
import { useGo } from "../tools/checker/programs.ts";
import { edited } from "./raft/edits.ts";
import { expectElection, expectRaft } from "./stories.ts";

const execute = (command: string, ...args: string[]) =>
  promisify(execFile)(command, args, { cwd: `${ROOT}/examples` });

it.for([
  ["09-election/election.go", expectElection],
  ["10-raft/raft.go", expectRaft],
  ["10-raft/variants/raft_mutex.go", expectRaft],
] as const)("%s has no data race", async ([file, expectStory], context) => {
  useGo(context, "current", true);
  const { stdout, stderr } = await execute("go", "run", "-race", file);
  expect(stderr).not.toContain("DATA RACE");
  expectStory(stdout);
});

it("raft_queue.py tells the same story", async ({ skip }) => {
  const python = (await findPython()) ?? skip("Python is not installed");
  const { stdout, stderr } = await execute(python, "-B", "10-raft/variants/raft_queue.py");
  expect(stderr).toBe("");
  expectRaft(stdout);
});

it.each(["raft.ts", "raft.threads.ts"])(
  "%s names the real leaders, although slow messages cause elections and retries",
  async (file) => {
    const source = edited(readText(`${ROOT}/examples/10-raft/${file}`), {
      "const ELECTION": 'import { afterFunc } from "goroutine-kit";\nconst ELECTION',
      "=> this.deliver(message)":
        "=> afterFunc(300 * Math.random(), () => void this.deliver(message))",
      "#becomeLeader() {": '#becomeLeader() { console.log("elected", this.#disk.term, this.#id);',
    });
    const program = compile((await transform(source, { loader: "ts", target: "es2022" })).code);
    for (let seed = 0; seed < 30; seed++) {
      const { lines } = await run(program, seed);
      const text = lines.join("\n");
      expectRaft(text);
      for (const [, term, node] of text.matchAll(/term (\d+): node (\d) leads/g))
        expect(lines, `seed ${seed}`).toContain(`elected ${term} ${node}`);
    }
  },
);
