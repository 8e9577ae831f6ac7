// The load driver treats a Python Raft as the checker and the interpreter do.

import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it, type TestContext } from "vitest";
import { findPython } from "../../src/tools/python.ts";
import { ROOT, readText } from "../../src/tools/root.ts";
import type { Edits } from "../examples/raft/edits.ts";
import { folderWith } from "../temporary-folder.ts";
import { copyOf, useToolchain } from "../tools/checker/programs.ts";
import { pyImport } from "../tools/checker/variants.ts";

const DRIVER = join(ROOT, "bench/suites/small-raft/load.py");
const SLOW = { timeout: 100_000 };

async function load(context: TestContext, edits: Edits): Promise<string> {
  await useToolchain(context, "raft.py");
  const args = ["-B", DRIVER, "--file", copyOf("raft.py", edits), "--warm-ms=1", "--run-ms=1"];
  const python = (await findPython()) ?? "";
  return (await promisify(execFile)(python, args, { signal: context.signal })).stdout;
}

it("flushes the program's files and runs its atexit handlers", SLOW, async (context) => {
  const path = join(folderWith({}), "trace");
  await load(
    context,
    pyImport(`import atexit
trace = open(${JSON.stringify(path)}, "w")
trace.write("buffered, ")
atexit.register(lambda: print("atexit", end="", file=trace, flush=True))`),
  );
  expect(readText(path)).toBe("buffered, atexit");
});

it("does not wait for a thread that the program leaves running", SLOW, async (context) => {
  const edits = pyImport(
    "import threading\nthreading.Thread(target=threading.Event().wait).start()",
  );
  expect(await load(context, edits)).toContain('"commits"');
});

it("takes the arguments of apply and network by their documented names", SLOW, async (context) => {
  const edits = {
    "apply(self.id, self.commit_index, entry.command)":
      "apply(id=self.id, index=self.commit_index, command=entry.command)",
    "network(Message(": "network(message=Message(",
  };
  expect(await load(context, edits)).toContain('"commits"');
});
