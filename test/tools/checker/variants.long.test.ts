// The checker accepts correct Rafts of many designs, and leads with the cause of a deadlock, in every language.

import { expect, it } from "vitest";
import { copyOf, siteOf, useToolchain, verdictOf } from "./programs.ts";
import { CORRECT, DEADLOCKS } from "./variants.ts";

for (const [row, [file, design, edits]] of CORRECT.entries()) {
  it(`accepts ${file} with ${design}`, async (context) => {
    await useToolchain(context, file, row);
    const verdict = await verdictOf(context, copyOf(file, edits));
    expect(verdict).toMatchObject({ failure: null, passed: 14, clock: "virtual" });
    expect(verdict.commits).toBeGreaterThan(50);
  });
}

for (const [row, [file, operation, line, edits]] of DEADLOCKS.entries()) {
  it(`finds the ${operation} that blocks ${file} at \`${line}\``, async (context) => {
    await useToolchain(context, file, row);
    const path = copyOf(file, edits);
    const { failure } = await verdictOf(context, path, { from: 3, seeds: 1 });
    expect(failure?.property).toBe("Deadlock");
    expect(failure?.message.split("\n").slice(0, 2)).toEqual([
      expect.stringMatching(`^Node \\d is blocked forever in ${operation}:$`),
      expect.stringContaining(siteOf(path, line)),
    ]);
  });
}

it.for([
  ["raft.ts", "break;", "if (this.#id === 2) await chan().send(1);"],
  ["raft.go", "func (n *node) onMessage(m message) {", "if n.id == 2 { select {} }"],
  ["raft.py", "self.on_message(message)", "; self.id == 2 and self.lock.acquire()"],
] as const)("names the one blocked node in %s", async ([file, text, added], context) => {
  await useToolchain(context, file);
  const { failure } = await verdictOf(context, copyOf(file, { [text]: text + added }), {
    seeds: 1,
  });
  expect(failure?.message).toMatch(/^Node 2 is blocked/);
});

it("does not blame a leaked goroutine for a mistake in the rules", async (context) => {
  const path = copyOf("raft.ts", {
    "this.#disk.term++;": "this.#disk.term++; go(() => chan().send(1));",
    "free && upToDate": "false",
  });
  expect((await verdictOf(context, path, { seeds: 1 })).failure?.property).toBe("No leader");
});
