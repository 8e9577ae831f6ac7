// The load drivers tell a change of leader from a no-op that a leader appends during its term, and a retried
// command from an entry that is applied twice.

import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { describe, expect, it } from "vitest";
import { bundleRaft } from "../../bench/harness/bundle.ts";
import { buildGoDriver } from "../../bench/suites/small-raft/go.ts";
import { findPython } from "../../src/tools/python.ts";
import { ROOT } from "../../src/tools/root.ts";
import { folderWith } from "../temporary-folder.ts";
import { copyOf, useToolchain } from "../tools/checker/programs.ts";

const HOME = join(ROOT, "bench/suites/small-raft");

/** In each program, `edit` runs a statement on the leader when it receives the second command of client 0. */
describe.each([
  {
    file: "variants/raft_mutex.go",
    timeout: { "150 * time.Millisecond": "1000 * time.Millisecond" },
    edit: (statement: string) => ({
      "n.append(command)": `n.append(command); if command == "0 2" && !done { done = true; ${statement} }`,
      "func main() {": "var done bool\nfunc main() {",
    }),
    noOp: "n.append(noOp)",
    reapply: "n.cluster.apply(n.id, n.commitIndex, n.log[n.commitIndex].command)",
    election: "n.becomeFollower(); n.becomeCandidate()",
    async start(program: string) {
      const work = `go 1.19\nuse ${JSON.stringify(join(ROOT, "bench"))}\n`;
      const folder = folderWith({ "go.work": work });
      return [await buildGoDriver(folder, { program, workspace: join(folder, "go.work") })];
    },
  },
  {
    file: "raft.py",
    timeout: { "ELECTION_TIMEOUT * (1": "(1" },
    edit: (statement: string) => ({
      "self.append(command)": `self.append(command)
            if command == "0 2" and not hasattr(Node, "done"): Node.done = True; ${statement}`,
    }),
    noOp: "self.append(NO_OP)",
    reapply:
      "self.cluster.apply(self.id, self.commit_index, self.disk.log[self.commit_index].command)",
    election: "self.become_follower(); self.become_candidate()",
    start: async (program: string) => [
      (await findPython()) ?? "",
      "-B",
      join(HOME, "load.py"),
      "--file",
      program,
    ],
  },
  {
    file: "raft.threads.ts",
    timeout: { "_MS = 150": "_MS = 1000" },
    edit: (statement: string) => ({
      "this.#append(command);": `this.#append(command);
        if (command === "0 2" && !Node.done) { Node.done = true; ${statement} }`,
    }),
    noOp: "this.#append(NO_OP);",
    reapply:
      "this.#cluster.apply(this.#id, this.#commitIndex, this.#disk.log[this.#commitIndex].command);",
    election: "this.#becomeFollower(); this.#becomeCandidate();",
    async start(program: string) {
      const bundle = join(folderWith({}), "bundle.mjs");
      await bundleRaft(program, bundle);
      return [
        process.execPath,
        "--import",
        "tsx",
        join(HOME, "load.ts"),
        "--idiom",
        "threads",
        "--bundle",
        bundle,
      ];
    },
  },
])("in $file", ({ file, timeout, edit, noOp, reapply, election, start }) => {
  it.for([
    ["a no-op within a term leaves a round valid", noOp, false],
    ["an election voids a round", election, true],
  ] as const)("%s", { timeout: 100_000 }, async ([, statement, isVoid], context) => {
    await useToolchain(context, file);
    // The long election timeout keeps a busy machine from causing an election.
    const [command = "", ...args] = await start(copyOf(file, { ...timeout, ...edit(statement) }));
    const { stdout } = await promisify(execFile)(command, [...args, "--warm-ms=1", "--run-ms=1"], {
      cwd: ROOT,
      signal: context.signal,
    });
    expect(stdout).toContain('"commits"');
    expect(stdout.includes("the leader changed")).toBe(isVoid);
  });

  it("fails if one node applies an entry twice", { timeout: 100_000 }, async (context) => {
    await useToolchain(context, file);
    const [command = "", ...args] = await start(copyOf(file, { ...timeout, ...edit(reapply) }));
    await expect(
      promisify(execFile)(command, [...args, "--warm-ms=1", "--run-ms=1"], {
        cwd: ROOT,
        signal: context.signal,
      }),
    ).rejects.toThrow("the nodes applied different commands");
  });
});
