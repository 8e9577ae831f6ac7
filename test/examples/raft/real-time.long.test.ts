// The Go and Python programs of the small Raft are safe under faults in real time; Go runs with its race detector.

import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { basename, delimiter, join } from "node:path";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { buildGoDriver } from "../../../bench/suites/small-raft/go.ts";
import { findPython } from "../../../src/cli/examples/runner.ts";
import { folderWith } from "../../temporary-folder.ts";
import { edited } from "./faults.ts";
import { type Event, Safety } from "./safety.ts";

const here = (path: string) => new URL(path, import.meta.url);
const python = await findPython();
// The race detector needs cgo.
const cgo = spawnSync("go", ["env", "CGO_ENABLED"], { encoding: "utf8" });

const inGo = (file: string) => ({
  name: file,
  file,
  needs: "Go with cgo",
  installed: cgo.status === 0 && cgo.stdout.trim() === "1",
  quorum: "-n.cluster.majority]",
  command: async (folder: string) => [
    await buildGoDriver(join(folder, "build"), {
      driver: here("faults.go"),
      program: join(folder, basename(file)),
      flags: ["-race"],
    }),
  ],
});

// The variant imports its rules from raft.py, and finds the test's copy first.
const inPython = (name: string) => ({
  name,
  file: "raft.py",
  needs: "Python",
  installed: python !== undefined,
  quorum: "-self.cluster.majority]",
  command: async () => [python ?? "", "-B", fileURLToPath(here("faults.py"))],
});

const PROGRAMS = [
  inGo("raft.go"),
  inGo("variants/raft_mutex.go"),
  inPython("raft"),
  inPython("raft_queue"),
];
const VARIANTS = fileURLToPath(here("../../../examples/27-raft/variants"));

// The first build with the race detector compiles the standard library.
describe.each(PROGRAMS)(
  "$name",
  { timeout: 240_000 },
  ({ name, file, needs, installed, quorum, command }) => {
    const source = readFileSync(here(`../../../examples/27-raft/${file}`), "utf8");

    async function runFaults(program: string, signal: AbortSignal): Promise<Safety> {
      const folder = folderWith({ [basename(file)]: program });
      const [executable = "", ...args] = await command(folder);
      const child = spawn(executable, args, {
        env: { ...process.env, PROGRAM: name, PYTHONPATH: [folder, VARIANTS].join(delimiter) },
        signal,
      });
      const ended = Promise.all([text(child.stderr), once(child, "exit")]);
      const safety = new Safety(5);
      const logs: unknown[][] = [];
      try {
        for await (const line of createInterface(child.stdout)) {
          const { kept, added, ...event } = JSON.parse(line);
          if (added !== undefined)
            logs[event.id] = (logs[event.id] ?? []).slice(0, kept).concat(added);
          safety.check({ ...event, log: logs[event.id] } as Event);
        }
        expect(await ended).toEqual(["", [0, null]]);
        return safety;
      } finally {
        child.kill();
        await ended;
      }
    }

    it("is safe and recovers", async ({ skip, signal }) => {
      skip(!installed, `${needs} is not installed`);
      const { leaders, committed } = await runFaults(source, signal);
      expect(leaders.size).toBeGreaterThan(4);
      expect(committed.size).toBeGreaterThan(32);
    });

    it("is caught if it commits without a majority", async ({ skip, signal }) => {
      skip(!installed, `${needs} is not installed`);
      await expect(runFaults(edited(source, quorum, "-1]"), signal)).rejects.toThrow(
        /early commit/,
      );
    });
  },
);
