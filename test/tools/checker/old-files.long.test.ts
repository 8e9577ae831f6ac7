// Each way to isolate a program from the files of its earlier runs. old-files.exhaustive.test.ts has the other cases.

import { appendFileSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, it } from "vitest";
import { folderWith } from "../../temporary-folder.ts";
import {
  auditsInPython,
  beside,
  enterEmptyFolder,
  loadsSlowly,
  makesFolderInGo,
  savesTermInPython,
} from "./old-files.ts";
import { copyOf, useGo, useToolchain, verdictOf } from "./programs.ts";
import { pyImport } from "./variants.ts";

// One verdict may take three searches and a process for every run.
describe("files outside the temporary folder", { timeout: 240_000 }, () => {
  it("keep the working folder if real time is enough", async (context) => {
    await useToolchain(context, "raft.py");
    enterEmptyFolder();
    const verdict = await verdictOf(context, savesTermInPython('"."', "os.getpid()"), { seeds: 1 });
    expect(verdict).toMatchObject({ failure: null, clock: "real" });
  });

  it("keep their settings, but not their state, in an empty working folder", async (context) => {
    await useToolchain(context, "raft.py");
    enterEmptyFolder();
    writeFileSync("slow.txt", "");
    writeFileSync("0-1", "7");
    const path = savesTermInPython('"."', "0", {
      "HEARTBEAT = 0.050": 'HEARTBEAT = 0.4 if os.path.exists("slow.txt") else 0.05  # "0-1"',
    });
    const { failure, notes } = await verdictOf(context, path, { stage: "elections" });
    expect(failure?.property).toBe("Repeated elections");
    expect(notes[0]).toContain("empty working folder, except for slow.txt.");
  });

  it.for([
    ["a saved term", () => savesTermInPython(beside, "0")],
    [
      "a folder named by the minute",
      () =>
        copyOf(
          "raft.py",
          pyImport(`import os, time; os.mkdir(${beside} + time.strftime("/%Y%H%M"))`),
        ),
    ],
  ] as const)("get an empty folder beside the program for %s", async ([, write], context) => {
    await useToolchain(context, "raft.py");
    const path = write();
    writeFileSync(join(dirname(path), "raft.ini"), "");
    appendFileSync(path, `open(os.path.join(${beside}, "raft.ini")).close()`);
    const verdict = await verdictOf(context, path, { seeds: 2 });
    expect(verdict).toMatchObject({ failure: null, clock: "virtual" });
    expect(verdict.notes[0]).toMatch(/except for raft.ini.*__file__/);
  });

  it("may be a database from an earlier check, beside settings", async (context) => {
    await useToolchain(context, "raft.py");
    enterEmptyFolder();
    writeFileSync("raft.ini", "");
    const path = auditsInPython('"audit.db"');
    appendFileSync(path, 'open("raft.ini").close()');
    for (let check = 0; check < 2; check++)
      expect(await verdictOf(context, path, { seeds: 2 })).toMatchObject({
        failure: null,
        clock: "virtual",
      });
  });

  it("keep a subfolder that only a late snapshot needs", async (context) => {
    await useToolchain(context, "raft.py");
    enterEmptyFolder();
    mkdirSync("data/snapshots", { recursive: true });
    const path = auditsInPython('"audit.db"', {
      "self.commit_index += 1":
        'self.commit_index += 1; self.commit_index % 20 or open(f"data/snapshots/{self.id}", "w").close()',
    });
    expect(await verdictOf(context, path, { seeds: 14 })).toMatchObject({
      failure: null,
      clock: "virtual",
    });
  });

  it("report both failures if the working folder fails differently", async (context) => {
    await useToolchain(context, "raft.py");
    enterEmptyFolder();
    for (let id = 0; id < 5; id++) {
      mkdirSync(`node${id}`);
      writeFileSync(`node${id}/vote0`, "");
    }
    const path = copyOf("raft.py", {
      ...pyImport('import os, time; os.mkdir(f"run-{int(time.time())}")'),
      "self.disk.term += 1": 'self.disk.term += 1; os.makedirs(f"node{self.id}", exist_ok=True)',
      "self.commit_index += 1": `self.commit_index += 1; self.commit_index % 5 or open(f"node{self.id}/last", "w").close()
            os.path.exists(f"node{self.id}/vote0") and 1 / (self.commit_index - 6)`,
    });
    const { failure, notes } = await verdictOf(context, path, { seeds: 2 });
    expect(failure?.message).toContain("FileNotFoundError");
    expect(notes.at(-1)).toMatch(/own working folder.*ZeroDivisionError.*raft\.py:\d+/s);
  });

  it.for([
    ["raises", {}],
    [
      "is ignored",
      {
        ...loadsSlowly,
        "self.cluster.files[self.id]": 'if os.path.isdir("state"): self.cluster.files[self.id]',
      },
    ],
  ] as const)("keep a subfolder whose absence %s, with a warning", async ([, edits], context) => {
    await useToolchain(context, "raft.py");
    enterEmptyFolder();
    mkdirSync("state");
    const verdict = await verdictOf(context, savesTermInPython('"state"', "0", edits), {
      seeds: 1,
    });
    expect(verdict).toMatchObject({ failure: null, clock: "virtual" });
    expect(verdict.notes[0]).toContain("a failure may come from an earlier run");
  });

  it("keep virtual time if their names never repeat", async (context) => {
    await useToolchain(context, "raft.py");
    const path = savesTermInPython(JSON.stringify(folderWith({})), "os.urandom(8).hex()");
    const verdict = await verdictOf(context, path, { seeds: 1 });
    expect(verdict).toMatchObject({ failure: null, clock: "virtual" });
  });

  it("get an empty working folder in real time too", async (context) => {
    useGo(context, "old");
    enterEmptyFolder();
    const job = { seeds: 1, stage: "elections" } as const;
    const verdict = await verdictOf(context, makesFolderInGo('"."', "0"), job);
    expect(verdict).toMatchObject({ failure: null, clock: "real" });
  });
});
