// The programs of docs/raft.md and its reference, changed as a reader would change them.
// snippets.long.test.ts runs them as they are.

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { type Ended, programFolder, root, runNode } from "./programs.ts";
import { snippetsOf } from "./snippets.ts";

const pages = ["raft", "raft-reference"].map((name) =>
  readFileSync(join(root, `docs/${name}.md`), "utf8"),
);
const snippets = pages.flatMap(snippetsOf);
const recipeOfJob = /^import [^`]*cancelJob[^`]*/m.exec(pages.join())?.[0] ?? "";
const folder = programFolder();
afterAll(() => rmSync(folder, { recursive: true }));

function sourceWith(text: string): string {
  const source = snippets.find((snippet) => snippet.source.includes(text))?.source ?? "";
  expect(source).toContain(text);
  return source;
}

/** The `start` function of the guide's first cluster, with these options added or replaced. */
function clusterWith(options: string): string {
  return sourceWith("let sum")
    .replace("forwardProposals", `electionTimeoutMs: 300, ${options}, $&`)
    .replace(/^await using a.*/ms, "");
}

/** That function with the job for the leader, which reads the node's sum. */
function clusterWithJob(job: string, options = ""): string {
  const imports = job.match(/^import .*/gm)?.join("\n");
  const body = job.replaceAll(/^import .*/gm, "").replace("count", "sum");
  const cluster = clusterWith(`onLeaderChange ${options}`).replace("let sum = 0;", `$& ${body}`);
  return `import { background, sleep } from "goroutine-kit";\n${imports}\n${cluster}`;
}

describe.each(["csp", "threads"])("with raft/%s", (style) => {
  function run(source: string): Promise<Ended> {
    writeFileSync(join(folder, "recipe.ts"), source.replace("raft/csp", `raft/${style}`));
    return runNode([join(folder, "recipe.ts")]);
  }

  /** Runs the program that contains `text`, with `replacement` in its place. */
  const runEdited = (text: string, replacement: string) =>
    run(sourceWith(text).replace(text, replacement));

  it("the test of a state machine passes with other seeds", async () => {
    expect(await runEdited("explore(20,", "explore({ from: 20, to: 60 },")).toMatchObject({
      status: 0,
    });
  });

  it("the test of a state machine passes with power cuts", async () => {
    const source = sourceWith("explore(20,")
      .replace(/storage: (new MemoryStorage.*),/, "storage: (disk.storage = $1),")
      .replace(
        "await stopped.node.stop();",
        `stopped.disk.storage.crash();
        await stopped.node.stop().catch((error) => assert.equal(error.name, "StorageGoneError"));`,
      );
    expect(source.match(/disk\.storage/g)).toHaveLength(2);
    expect(await run(source)).toMatchObject({ status: 0, stderr: "" });
  });

  const parsed = "JSON.parse(new TextDecoder().decode(bytes))";
  const [copy, restore] = ["structuredClone(this.state)", `this.state = ${parsed}`];
  it.each([
    ["a capture that does not copy", copy, "this.state"],
    ["a capture that makes a shallow copy", copy, "{ ...this.state }"],
    ["a capture that reads the state later", "stringify(copy)", "stringify(this.state)"],
    ["a restore that merges", restore, `Object.assign(this.state, ${parsed})`],
    [
      "a restore that works only on an empty state",
      restore,
      `if (!Object.keys(this.state).length) ${restore}`,
    ],
    ["a restore that forgets a field", restore, `${restore}; delete this.state[4]`],
    ["an apply that reads the clock", "push(n)", "push(Date.now())"],
    [
      "an apply that uses state outside the snapshot",
      "push(n)",
      "push(this.count = (this.count ?? 0) + 1)",
    ],
  ])("the test of a state machine catches %s", async (_fault, text, replacement) => {
    const { status, stderr } = await runEdited(text, replacement);
    expect(status).toBe(1);
    expect(stderr).toMatch(/ExploreError.*deep-equal/s);
  });

  it.each([
    ["is cancelled", "await sleep(1000, ctx)"],
    ["fails with an error of its own", 'await ctx.done().recv(); throw new Error("aborted")'],
  ])("the job moves to the next leader, and ends quietly if its work %s", async (_end, work) => {
    const job = recipeOfJob
      .replace("console.log(current)", work)
      .replace("while (", "started.trySend(id); $&");
    const ended = await run(`${clusterWithJob(job)}
      const started = (await import("goroutine-kit")).chan(1);
      const nodes = await Promise.all([1, 2, 3].map(start));
      await nodes[(await started.recv()) - 1].stop();
      await started.recv();
      for (const node of nodes) await node.stop();`);
    expect(ended).toMatchObject({ status: 0, stderr: "" });
  });

  it.each([
    ["sees all earlier commands", "$&", "5"],
    ["would see none without its read", "count", "0"],
  ])("after a restart, the job %s", async (_what, read, first) => {
    const job = recipeOfJob
      .replace(/await node\.read.*ctx\)/, read)
      .replace("console.log", "seen.push");
    const storage = "new MemoryStorage(disks[id - 1], () => sleep(5))";
    const ended = await run(`${clusterWithJob(job, `, storage: ${storage}`)}
      import { explore } from "goroutine-kit/testing";
      let disks, seen;
      const firsts = new Set();
      await explore(10, async () => {
        disks = [1, 2, 3].map(() => new MemoryDisk());
        for (const commands of [[2, 3], []]) {
          seen = [];
          const nodes = await Promise.all([1, 2, 3].map(start));
          for (const n of commands) await nodes[0].propose(Uint8Array.of(n));
          await sleep(3000);
          for (const node of nodes) await node.stop();
        }
        firsts.add(seen[0]);
      });
      console.log(...firsts);`);
    expect(ended).toEqual({ status: 0, stdout: `${first}\n`, stderr: "" });
  });

  it("the check before a restart fails while the leader's disk hangs", async () => {
    const storage =
      "new MemoryStorage(new MemoryDisk(), async () => { while (hung === id) await sleep(50); })";
    const ended = await run(`${clusterWith(`storage: ${storage}`)}
      import { sleep } from "goroutine-kit";
      import { simulate } from "goroutine-kit/testing";
      ${/^async function caughtUp.*?^}/ms.exec(pages.join())?.[0]}
      let hung, node;
      await simulate(1, async () => {
        const nodes = await Promise.all([1, 2, 3].map(start));
        await sleep(3000);
        node = nodes[(await nodes[0].status()).leader - 1];
        for (hung of [node.id, null]) {
          await node.propose(Uint8Array.of(1));
          console.log(await caughtUp(AbortSignal.timeout(3000)).catch((error) => error.name));
        }
        for (const each of nodes) await each.stop();
      });`);
    expect(ended).toEqual({ status: 0, stdout: "TimeoutError\nok\n", stderr: "" });
  });

  it.each([
    ["without a snapshot", 10_000, false],
    ["with a snapshot", 4, true],
  ])("recover finds every write of a restarted survivor %s", async (_, every, hasSnapshot) => {
    const options =
      'storage: new DiskStorage(nodeDirectory("n" + id), { node: id, founders: [1, 2, 3] }), snapshotEveryEntries';
    const { stdout, stderr } = await run(`${clusterWith(options)}
      ${sourceWith("function recover")}
      import { cpSync } from "node:fs";
      process.chdir(${JSON.stringify(mkdtempSync(join(folder, "data-")))});
      let snapshotEveryEntries, acknowledged;
      const founders = await Promise.all([1, 2, 3].map(start));
      for (const node of founders) await node.read(() => null);
      for (const node of founders) await node.stop();
      // The second round leaves commands after the last snapshot. With node 3 down, node 1 must store them all.
      for (snapshotEveryEntries of [${every}, 10_000]) {
        const nodes = await Promise.all([1, 2].map(start));
        do for (const node of nodes) acknowledged = await node.propose(Uint8Array.of(node.id));
        while (snapshotEveryEntries < 10_000 && (await nodes[0].status()).snapshotIndex === 0);
        for (const node of nodes) await node.stop();
      }
      const survivor = await start(1);
      const status = await survivor.status();
      await survivor.stop();
      cpSync("n1", "copy", { recursive: true });
      let sum = 0;
      const last = await recover("copy", {
        apply: ([n]) => (sum += n),
        restore(bytes) { sum = Number(new TextDecoder().decode(bytes)); },
      });
      const mistyped = await recover("typo", {}).catch((error) => error.message);
      console.log(JSON.stringify({ acknowledged, status, sum, last, mistyped }));`);
    expect(stderr).toBe("");
    const { acknowledged, status, sum, last, mistyped } = JSON.parse(stdout);
    expect(status.snapshotIndex > 0).toBe(hasSnapshot);
    expect(status.appliedIndex).toBeLessThan(status.lastIndex);
    expect(sum).toBe(acknowledged);
    expect(last.index).toBe(status.lastIndex);
    expect(mistyped).toBe("typo has no log");
  });
});
