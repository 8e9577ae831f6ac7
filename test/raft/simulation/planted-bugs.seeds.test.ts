// Known bugs, planted into clusters one at a time. The safety checker, the nodes themselves or the linearizability
// checker must catch each within the given number of seeds, which shows that the simulator can find bugs.

import { describe, expect, it } from "vitest";
import { newNode } from "../../../src/raft/csp/node.ts";
import { decisions } from "../../../src/raft/rules/index.ts";
import { bugs, findBug } from "../../../src/raft/simulation/bugs.ts";
import { forwardingBugs } from "../../../src/raft/simulation/forwarding.ts";
import { runSeed } from "../../../src/raft/simulation/sweep.ts";
import { bothRafts } from "../both-rafts.ts";

/** One bug for each fault profile. */
const profiles = [...new Map([...bugs, ...forwardingBugs].map((bug) => [bug.alter, bug])).values()];

describe.each(bothRafts)("a node in %s", (_name, makeNode) => {
  it.each(bugs)("that $name is caught within $seeds seeds", async (bug) => {
    expect(await findBug(bug, makeNode)).toBeLessThanOrEqual(bug.seeds);
  });

  it.each([
    ["founds a cluster", /has founded a second cluster without the founder/],
    ["adds members", /would found again/],
    [
      "follows a leader",
      /whose log has another origin|log matching|different entry|both lead term/,
    ],
    ["keeps running", /a stray keeps running/],
    ["does not tell a refilled", /does not know that it is a voter/],
    ["starts again", /has started with it again/],
  ])("that %s ... is caught for that reason", async (start, reason) => {
    const bug = bugs.find(({ name }) => name.startsWith(start)) ?? expect.unreachable();
    const planted = { decisions: { ...decisions, ...bug.decisions }, corruptDisk: bug.corruptDisk };
    // The bug has further consequences, which an earlier seed may show instead.
    let failure = "";
    for (let seed = 1; seed <= bug.seeds && !reason.test(failure); seed++)
      failure = await runSeed(seed, { makeNode, ...planted }, bug.alter).then(() => "", String);
    expect(failure).toMatch(reason);
  });

  it.each(forwardingBugs)("that $name is caught by each of $seeds seeds", async (bug) => {
    const options = { makeNode, decisions: { ...decisions, ...bug.decisions } };
    for (let seed = 1; seed <= bug.seeds; seed++)
      await expect(runSeed(seed, options, bug.alter)).rejects.toThrow("repeats a command");
  });

  it.each(profiles)(
    "without bugs passes the profile that exposes one that $name",
    async ({ alter }) => {
      for (let seed = 1; seed <= 5; seed++)
        await expect(runSeed(seed, { makeNode }, alter)).resolves.toMatchObject({ seed });
    },
  );
});

it("findBug returns null if there is no bug", async () => {
  const none = { name: "does everything right", seeds: 2 };
  expect(await findBug(none, newNode)).toBeNull();
});
