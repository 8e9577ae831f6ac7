// A Raft whose `deliver` waits for the receiver gets a figure, and every output says how it was measured.

import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { bench } from "../../bench/bench.ts";
import { measuredJoined } from "../../src/tools/benchmark/rounds.ts";
import type { Measured } from "../../src/tools/benchmark/row.ts";
import { workOf } from "../../src/tools/benchmark/work.ts";
import { ROOT, readText } from "../../src/tools/root.ts";
import { type Edits, edited } from "../examples/raft/edits.ts";
import { runCaptured } from "../run-captured.ts";
import { folderWith } from "../temporary-folder.ts";
import { useToolchain } from "../tools/checker/programs.ts";
import { MUTEX, pyImport } from "../tools/checker/variants.ts";
import { parseCsv } from "./synthetic-run.ts";

const sourceOf = (file: string, edits: Edits): string =>
  edited(readText(join(ROOT, "examples/10-raft", file)), edits);

async function measure(files: Record<string, string>, signal: AbortSignal, ...options: string[]) {
  const folder = folderWith(files);
  const paths = Object.keys(files).map((name) => join(folder, name));
  const exports = ["csv", "markdown", "latex"].map((kind) => `--${kind}=${join(folder, kind)}`);
  const args = [...paths, ...exports, ...options, "--out", join(folder, "out")];
  const ran = await runCaptured((output) =>
    bench(args, { ...output, isTerminal: false, width: 120, interrupted: signal }),
  );
  const read = (name: string): string => readText(join(folder, name));
  const statuses = () =>
    Object.fromEntries(
      parseCsv(read("csv"))
        .filter(({ metric, value }) => metric === "throughput" && Number(value) > 0)
        .map(({ program, status }) => [program, status]),
    );
  const written = () => readdirSync(folder, { recursive: true, encoding: "utf8" });
  return { ...ran, read, written, statuses };
}

const GO_INBOX =
  "select {\n\tcase n.inbox <- m:\n\t\treturn true\n\tdefault:\n\t\treturn false // lost if the inbox is full\n\t}";
const GO_LOCKING: Edits = {
  [GO_INBOX]:
    "n.mutex.Lock(); defer n.mutex.Unlock(); if !n.stopping { n.onMessage(m) }; return true",
  "n.deliver(message{})": "close(n.inbox)",
};
const GO_SEND = "n.cluster.network(message{n.id, to, n.term, body})";

it("queues the messages of only those Go programs that deadlock, and says so", {
  timeout: 200_000,
}, async (context) => {
  await useToolchain(context, ".go");
  const { status, out, err, read, written, statuses } = await measure(
    {
      "locking.go": sourceOf(MUTEX, GO_LOCKING),
      "unbuffered.go": sourceOf("raft.go", {
        "make(chan message, inboxSize)": "make(chan message)",
        [GO_INBOX]: "select { case n.inbox <- m: return true; case <-n.stopping: return false }",
      }),
      "spawning.go": sourceOf(MUTEX, { ...GO_LOCKING, [GO_SEND]: `go ${GO_SEND}` }),
    },
    context.signal,
    "--rounds=1",
    "--only=throughput",
  );
  expect(status, err).toBe(0);
  expect(statuses()).toEqual({
    "locking.go": "queued",
    "unbuffered.go": "queued",
    "spawning.go": "measured",
  });
  const drawn = written().filter((name) => /\.(html|svg)$/.test(name));
  expect(drawn.length).toBeGreaterThan(1);
  for (const text of [out, ...["csv", "markdown", "latex", ...drawn].map(read)]) {
    const words = text.replace(/(<[^>]*>|\s)+/g, " ");
    expect(words).toMatch(
      /locking\.go got stuck \(.*?(deadlock!|timed out after \d+ ms)\) when network called deliver directly/,
    );
    expect(words).not.toContain("spawning.go got stuck");
  }
});

it("measures a deliver that runs the handler under a lock in Python and TypeScript", {
  timeout: 200_000,
}, async (context) => {
  await useToolchain(context, ".py");
  const { status, out, err, read, statuses } = await measure(
    {
      // With a reentrant lock, it overflows its stack at once, which spares the test the wait for a deadlock.
      "locking.py": sourceOf("raft.py", {
        ...pyImport("from threading import RLock"),
        "self.lock = Lock()": "self.lock = RLock()",
        "self.inbox.put(message)": "with self.lock: self.stopping or self.on_message(message)",
      }),
      "locking.ts": sourceOf("raft.threads.ts", {
        "deliver(message: Message): boolean {\n    const fits": `async deliver(message: Message) {
          await this.#lock.acquire();
          if (!this.#stopping) this.#onMessage(message);
          this.#lock.release();
        }
        unused(message: Message) { const fits`,
      }),
    },
    context.signal,
    "--quick",
  );
  expect(status, err).toBe(0);
  expect(statuses()).toEqual({ "locking.py": "quick", "locking.ts": "quick" });
  for (const text of [out, read("csv")])
    expect(text).toContain("locking.py got stuck (exited with status 1: RecursionError");
  expect(read("csv")).not.toContain("locking.ts got stuck");
});

it.for([
  [
    "raft.go",
    "n.log[n.commitIndex].command)",
    'strings.TrimSuffix(n.log[n.commitIndex].command, " 2"))',
  ],
  [
    "raft.py",
    "self.commit_index, entry.command)",
    'self.commit_index, entry.command.removesuffix(" 2"))',
  ],
] as const)(
  "gives wrong results of %s no second try",
  { timeout: 100_000 },
  async ([file, right, wrong], context) => {
    await useToolchain(context, file);
    const isGo = file === "raft.go";
    // Only its first process is wrong.
    const marker = JSON.stringify(join(folderWith({}), "marker"));
    const source = sourceOf(file, {
      [right]: wrong.replace('" 2"', "lost"),
      ...(isGo
        ? {
            '"fmt"': '"fmt"; "os"; "strings"',
            "func main() {": `var lost = map[bool]string{true: " 2"}[os.Mkdir(${marker}, 0o700) == nil]\nfunc main() {`,
          }
        : pyImport(
            `import os\nlost = "" if os.path.exists(${marker}) else " 2"\nos.makedirs(${marker}, exist_ok=True)`,
          )),
    });
    const { status, out, err } = await measure({ [file]: source }, context.signal, "--quick");
    expect(status).toBe(1);
    expect(out + err).toContain("commands were applied, not");
  },
);

it("keeps the mark of a queued round when a parallel round ends without queues", () => {
  const direct: Measured = { kind: "measured", samples: [1], work: [] };
  const queued: Measured = {
    ...direct,
    queuedAfter: "timed out",
    beside: [workOf("queued delivery", 1)],
  };
  expect(measuredJoined(queued, direct).beside).toEqual(queued.beside);
  expect(measuredJoined(queued, direct).queuedAfter).toBe("timed out");
  expect(measuredJoined(direct, queued).beside).toEqual(queued.beside);
});
