// Go and Python programs that find the files of their earlier runs: the cases beyond those of old-files.long.test.ts.

import { execFileSync } from "node:child_process";
import { appendFileSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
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
  it.for([
    ["os.getpid()", savesTermInPython, "load the files of an earlier run"],
    ["time.time()", savesTermInPython, "load the files of an earlier run"],
    ["rand.Int()", makesFolderInGo, "file exists"],
  ] as const)("need real time if named by %s", async ([name, write, reason], context) => {
    const path = write(JSON.stringify(folderWith({})), name);
    await useToolchain(context, path);
    const verdict = await verdictOf(context, path, { seeds: 1 });
    expect(verdict).toMatchObject({ failure: null, clock: "real" });
    expect(verdict.notes[0]).toContain(reason);
  });

  it("need real time if one is locked until the process ends", async (context) => {
    context.skip(process.platform === "win32", "Windows has no flock");
    await useToolchain(context, "raft.py");
    const lock = JSON.stringify(join(folderWith({}), "lock"));
    const path = copyOf(
      "raft.py",
      pyImport(
        `import fcntl, os; fcntl.flock(os.open(${lock}, os.O_CREAT), fcntl.LOCK_EX | fcntl.LOCK_NB)`,
      ),
    );
    const verdict = await verdictOf(context, path, { seeds: 1 });
    expect(verdict).toMatchObject({ failure: null, clock: "real" });
  });

  it.for([
    ["a saved term", () => savesTermInPython('"."', "0")],
    [
      "a term saved under the year",
      () => savesTermInPython('"."', "time.gmtime(time.time()).tm_year"),
    ],
    ["a term that loads slowly", () => savesTermInPython('"."', "0", loadsSlowly)],
    ["a folder that must be new", () => makesFolderInGo('"."', "0")],
  ] as const)("get an empty working folder for %s", async ([, write], context) => {
    const path = write();
    if (path.endsWith(".go")) useGo(context, "current", true);
    else await useToolchain(context, path);
    enterEmptyFolder();
    const verdict = await verdictOf(context, path, { seeds: 2, stage: "elections" });
    expect(verdict).toMatchObject({ failure: null, clock: "virtual" });
    expect(verdict.notes[0]).toContain("empty working folder");
  });

  it("get an empty working folder after a fallback to real time", async (context) => {
    await useToolchain(context, "raft.py");
    enterEmptyFolder();
    const path = savesTermInPython('"."', "0", {
      "self.stopping = False":
        "self.stopping = False; import asyncio; asyncio.run(asyncio.sleep(0.001))",
    });
    const verdict = await verdictOf(context, path, { seeds: 1, stage: "elections" });
    expect(verdict).toMatchObject({ failure: null, clock: "real" });
    expect(verdict.notes[0]).toContain("empty working folder");
  });

  it("leave a stale lock file out of an empty working folder", async (context) => {
    await useToolchain(context, "raft.py");
    enterEmptyFolder();
    writeFileSync("raft.lock", "");
    writeFileSync("raft.ini", "");
    const path = copyOf(
      "raft.py",
      pyImport('open("raft.ini").close()\nopen("raft.lock", "x").close()'),
    );
    expect((await verdictOf(context, path, { seeds: 1 })).failure).toBeNull();
  });

  it("may be named by the second", async (context) => {
    await useToolchain(context, "raft.py");
    const folder = JSON.stringify(folderWith({}));
    const path = copyOf("raft.py", {
      ...pyImport(`import os, time; os.mkdir(os.path.join(${folder}, time.strftime("%Y%H%M%S")))`),
      "ELECTION_TIMEOUT = 0.150": "ELECTION_TIMEOUT = 0.075",
      "HEARTBEAT = 0.050": "HEARTBEAT = 0.020",
    });
    const verdict = await verdictOf(context, path, { seeds: 2, stage: "elections" });
    expect(verdict).toMatchObject({ failure: null, clock: "real" });
  });

  it.for([
    ["virtual", (): string => "."],
    ["real", () => folderWith({})],
  ] as const)("may be created at each shutdown, in %s time", async ([clock, folder], context) => {
    await useToolchain(context, "raft.py");
    enterEmptyFolder();
    const path = copyOf("raft.py", {
      ...pyImport("import os, time"),
      "self.nodes[id].stop()": `self.nodes[id].stop()
            if not self.running: os.mkdir(${JSON.stringify(folder())} + time.strftime("/%Y%H%M%S"))`,
    });
    expect(await verdictOf(context, path, { seeds: 2 })).toMatchObject({ failure: null, clock });
  });

  const TENTH_COMMIT = ["self.commit_index += 1", "self.commit_index == 10"] as const;

  it.for([
    ["at the tenth commit", "virtual", TENTH_COMMIT, (): string => '"."', "int(time.time())"],
    ["beside the program", "virtual", TENTH_COMMIT, (): string => beside, "int(time.time())"],
    [
      "at an absolute path",
      "real",
      TENTH_COMMIT,
      () => JSON.stringify(folderWith({})),
      "int(time.time())",
    ],
    [
      "in a late term",
      "virtual",
      ["self.disk.term += 1", "self.disk.term == 4"],
      (): string => '"."',
      "0",
    ],
    [
      "once per process",
      "virtual",
      ["self.disk.term += 1", "True"],
      (): string => '"."',
      "os.getpid()",
    ],
  ] as const)("may be created %s", async ([, clock, [line, condition], folder, name], context) => {
    await useToolchain(context, "raft.py");
    enterEmptyFolder();
    const path = copyOf("raft.py", {
      ...pyImport(`import os, time; UNMADE = [os.path.join(${folder()}, str(${name}))]`),
      [line]: `${line}; ${condition} and UNMADE and os.mkdir(UNMADE.pop())`,
    });
    const verdict = await verdictOf(context, path, { seeds: clock === "real" ? 3 : 14 });
    expect(verdict).toMatchObject({ failure: null, clock });
    expect(verdict.notes[0]).toMatch(/empty working folder|virtual time \(FileExistsError[^()]*\)/);
  });

  it.for([
    [undefined, {}],
    ["Exception", { "self.disk.term += 1": "self.disk.term += 1; assert self.disk.term < 4" }],
  ] as const)("give the verdict %s despite an old snapshot", async ([property, bug], context) => {
    await useToolchain(context, "raft.py");
    enterEmptyFolder();
    const path = copyOf("raft.py", {
      ...pyImport('import pathlib, pickle; SNAPSHOT = pathlib.Path("snapshot")'),
      "self.commit_index += 1":
        "self.commit_index += 1; self.commit_index == 10 and SNAPSHOT.write_bytes(pickle.dumps(self.disk.log))",
      "self.majority = size // 2 + 1": `self.majority = size // 2 + 1
        if SNAPSHOT.exists(): self.disks[0].log = pickle.loads(SNAPSHOT.read_bytes())`,
      ...bug,
    });
    const { failure, notes } = await verdictOf(context, path, { seeds: 28 });
    expect(failure?.property).toBe(property);
    if (property === undefined) expect(notes[0]).toContain("empty working folder");
  });

  it("do not take the blame for a later exception", async (context) => {
    await useToolchain(context, "raft.py");
    enterEmptyFolder();
    const path = auditsInPython('"audit.db"', { "self.commit_index += 1": "1 / 0" });
    const { failure } = await verdictOf(context, path, { seeds: 2 });
    expect(failure?.message).toContain("ZeroDivisionError");
  });

  it.for([
    ['"audit.db"', '"config/slow"'],
    ['"audit.db"', 'os.path.join("config", "slow")'],
    ['tempfile.gettempdir() + "/audit.db"', '"config"'],
    ["os.urandom(8).hex()", '"config"'],
  ] as const)("in %s do not hide a bug that %s turns on", async ([database, setting], context) => {
    await useToolchain(context, "raft.py");
    enterEmptyFolder();
    mkdirSync("config");
    writeFileSync("config/slow", "");
    const path = auditsInPython(database, {
      "HEARTBEAT = 0.050": `HEARTBEAT = 0.4 if os.path.exists(${setting}) else 0.05`,
    });
    const processes = () =>
      process.getActiveResourcesInfo().filter((kind) => kind === "ProcessWrap");
    const { failure } = await verdictOf(context, path, { seeds: 14, stage: "elections" });
    expect(failure?.property).toBe("Repeated elections");
    await expect.poll(processes).toEqual([]);
  });

  it("are found, like missing subfolders, even if the program catches the error", async (context) => {
    await useToolchain(context, "raft.py");
    enterEmptyFolder();
    for (let id = 0; id < 5; id++) mkdirSync(`más datos/node${id}`, { recursive: true });
    const path = auditsInPython('"audit.db"', {
      "self.append(NO_OP)": "self.append(NO_OP)  # audits at the first command instead",
      "self.on_message(message)": `try: self.on_message(message)
                except Exception: pass`,
      "self.commit_index += 1":
        'self.commit_index += 1; entry.command and ROWS and audit(); self.commit_index % 20 or open(f"más datos/node{self.id}/last", "w").close()',
    });
    for (let check = 0; check < 2; check++)
      expect(await verdictOf(context, path, { seeds: 14 })).toMatchObject({
        failure: null,
        clock: "virtual",
      });
  });

  it("get no empty copy of a folder that the program makes itself", async (context) => {
    await useToolchain(context, "raft.py");
    enterEmptyFolder();
    for (const name of ["logs", "node0", "node4"]) {
      mkdirSync(name);
      writeFileSync(join(name, "vote0"), "");
    }
    const path = auditsInPython('"audit.db"', {
      "self.nodes[id] = self": `if os.path.isdir(f"node{id}"): open(f"node{id}/vote0").close()
            else: os.mkdir(f"node{id}"); open(f"node{id}/vote0", "w").close()
            self.nodes[id] = self`,
      "self.commit_index += 1":
        'self.commit_index += 1; self.commit_index % 20 or open(f"logs/{self.id}", "w").close()',
    });
    expect((await verdictOf(context, path, { seeds: 14 })).failure).toBeNull();
  });

  it.for([
    [
      "makes it too late",
      () => ({
        "self.on_message(message)": `try: self.on_message(message)
                except OSError: os.makedirs("logs", exist_ok=True)`,
      }),
    ],
    [
      "holds a lock",
      () => ({
        "HEARTBEAT = 0.050": `HEARTBEAT = 0.050
LOCK = sqlite3.connect(${JSON.stringify(join(folderWith({}), "lock"))}, timeout=0); LOCK.execute("begin exclusive")`,
      }),
    ],
  ] as const)("keep a subfolder for a program that %s", async ([, edits], context) => {
    await useToolchain(context, "raft.py");
    enterEmptyFolder();
    mkdirSync("logs");
    const path = copyOf("raft.py", {
      ...pyImport('import os, sqlite3; os.mkdir("run")'),
      "self.commit_index += 1":
        'self.commit_index += 1; self.commit_index % 20 or open(f"logs/{self.id}", "w").close()',
      ...edits(),
    });
    const { failure, notes } = await verdictOf(context, path, { seeds: 14 });
    expect(failure).toBeNull();
    expect(notes[0]).toContain("empty copies of these subfolders: logs.");
  });

  it.for([
    ["start", "self.running.add(id)"],
    ["stop", "self.nodes[id].stop()"],
  ] as const)(
    "in a folder made at each %s do not replace a real exception",
    async ([, line], context) => {
      await useToolchain(context, "raft.py");
      enterEmptyFolder();
      mkdirSync("node0");
      writeFileSync("node0/vote0", "");
      const path = copyOf("raft.py", {
        ...pyImport('import os; os.mkdir("run")'),
        "self.nodes[id] = self": `if os.path.isdir(f"node{id}"): open(f"node{id}/vote0").close()
            self.nodes[id] = self`,
        [line]: `${line}; os.makedirs(f"node{id}", exist_ok=True); open(f"node{id}/vote0", "w").close()`,
        "self.commit_index += 1": "self.commit_index += 1; 1 / (self.commit_index - 5)",
      });
      const { failure } = await verdictOf(context, path, { seeds: 3 });
      expect(failure?.message).toContain("ZeroDivisionError");
    },
  );

  it.for([
    [
      "stay in place if only a candidate makes one",
      undefined,
      {
        "self.disk.term += 1": 'self.disk.term += 1; os.makedirs(f"node{self.id}", exist_ok=True)',
        "self.commit_index += 1":
          'self.commit_index += 1; self.commit_index % 5 or open(f"node{self.id}/last", "w").close()',
      },
    ],
    [
      "are not restored if that only changes the exception",
      "ZeroDivisionError",
      {
        "self.cluster.network(Message(": `if not os.path.isdir(f"node{self.id}"): os.mkdir(f"node{self.id}"); open(f"node{self.id}/vote0", "w").close()
        self.cluster.network(Message(`,
        "self.commit_index += 1":
          'self.commit_index += 1; self.commit_index == 5 and open(f"node{self.id}/vote0").close()\n            1 / (self.commit_index - 6)',
      },
    ],
    [
      "are not restored if every start makes one",
      "ZeroDivisionError",
      {
        "self.nodes[id] = self": `if not os.path.isdir(f"node{id}"): os.mkdir(f"node{id}"); open(f"node{id}/vote0", "w").close()
            self.nodes[id] = self`,
        "self.commit_index += 1":
          'self.commit_index += 1; os.path.exists(f"node{self.id}/vote0") and 1 / (self.commit_index - 6)',
      },
    ],
    [
      "do not hide a bug if the first message makes one",
      "ZeroDivisionError",
      {
        "self.cluster.network(Message(": `if not os.path.isdir(f"node{self.id}"): os.mkdir(f"node{self.id}"); open(f"node{self.id}/vote0", "w").close()
        self.cluster.network(Message(`,
        "self.commit_index += 1":
          'self.commit_index += 1; os.path.exists(f"node{self.id}/vote0") and 1 / (self.commit_index - 6)',
      },
    ],
    [
      "do not hide a bug if the first command makes one",
      "ZeroDivisionError",
      {
        "self.commit_index += 1": `self.commit_index += 1
            if entry.command and not os.path.isdir(f"node{self.id}"): os.mkdir(f"node{self.id}"); open(f"node{self.id}/vote0", "w").close()
            os.path.exists(f"node{self.id}/vote0") and 1 / (self.commit_index - 6)`,
      },
    ],
  ] as const)("have node folders that %s", async ([, error, edits], context) => {
    await useToolchain(context, "raft.py");
    enterEmptyFolder();
    for (let id = 0; id < 5; id++) {
      mkdirSync(`node${id}`);
      writeFileSync(`node${id}/vote0`, "");
    }
    const path = copyOf("raft.py", {
      ...pyImport('import os, time; os.mkdir(f"run-{int(time.time())}")'),
      ...edits,
    });
    const { failure, clock } = await verdictOf(context, path, { seeds: 2 });
    expect(failure?.message.split(":")[0]).toBe(error);
    expect(clock).toBe(error ? "virtual" : "real");
  });

  it.for([
    ["store", "store"],
    ["store/port8001", "store/port{8000 + 1}"],
  ] as const)(
    "do not hide a bug that needs a file in %s, if no second run can start",
    async ([folder, inPython], context) => {
      await useToolchain(context, "raft.py");
      enterEmptyFolder();
      mkdirSync(folder, { recursive: true });
      writeFileSync(join(folder, "keys0"), "");
      // Only root can copy the first, and nobody the second.
      writeFileSync("store/a.log", "", { mode: 0 });
      if (process.platform !== "win32") execFileSync("mkfifo", ["store/a.pipe"]);
      const path = copyOf("raft.py", {
        ...pyImport('import os, sqlite3; sqlite3.connect("audit.db").execute("create table t(a)")'),
        "self.commit_index += 1": `self.commit_index += 1
            if entry.command and not os.path.isdir("store"): os.makedirs(f"${inPython}"); open(f"${inPython}/keys{0}", "w").close()
            os.path.exists(f"${inPython}/keys{0}") and 1 / (self.commit_index - 10)`,
      });
      const { failure } = await verdictOf(context, path, { seeds: 14 });
      expect(failure?.message).toContain("ZeroDivisionError");
    },
  );

  it("may be snapshots that must be new, in a folder made too late", async (context) => {
    await useToolchain(context, "raft.py");
    enterEmptyFolder();
    mkdirSync("snapshots");
    const path = copyOf("raft.py", {
      ...pyImport('import os, time; os.mkdir(f"run-{int(time.time())}"); SAVED = set()'),
      "self.on_message(message)": `try: self.on_message(message)
                except OSError: os.makedirs("snapshots", exist_ok=True)`,
      "self.commit_index += 1": `self.commit_index += 1
            if self.commit_index == 20 and self.id not in SAVED: SAVED.add(self.id); open(f"snapshots/{self.id}", "x").close()`,
    });
    expect((await verdictOf(context, path, { seeds: 14 })).failure).toBeNull();
  });

  it("get more subfolders if another seed needs them", async (context) => {
    await useToolchain(context, "raft.py");
    enterEmptyFolder();
    for (let id = 0; id < 5; id++) mkdirSync(`node${id}`);
    const path = savesTermInPython('"."', "0", {
      "self.append(command)": 'os.makedirs(f"node{self.id}", exist_ok=True); self.append(command)',
      "self.commit_index += 1":
        'self.commit_index += 1; self.commit_index % 5 or open(f"node{self.id}/last", "w").close()',
    });
    expect((await verdictOf(context, path, { seeds: 14 })).failure).toBeNull();
  });

  it("keep a subfolder that the race detector's run is the first to need", async (context) => {
    useGo(context, "current", true);
    enterEmptyFolder();
    mkdirSync("snapshots");
    const path = copyOf("raft.go", {
      '"fmt"': '"fmt"; "os"',
      "c := &cluster{": `if err := os.Mkdir("run", 0700); err != nil { panic(err) }
      c := &cluster{`,
      "n.commitIndex++": `n.commitIndex++
      if n.id == 4 { if err := os.WriteFile("snapshots/last", nil, 0600); err != nil { panic(err) } }`,
    });
    const { failure, notes } = await verdictOf(context, path, { seeds: 2 });
    expect(failure).toBeNull();
    expect(notes.join()).toMatch(/subfolders: snapshots.*race detector found nothing/);
  });

  it("may be a journal that only a restart reads", async (context) => {
    await useToolchain(context, "raft.py");
    enterEmptyFolder();
    const path = copyOf("raft.py", {
      ...pyImport("import os"),
      "self.nodes[id] = self": `disk = self.disks[id]
            for saved in map(eval, open(f"{os.getpid()}-{id}")) if id in self.nodes else []:
                if saved["term"] >= disk.term: vars(disk).update(saved)
            self.nodes[id] = self`,
      "self.nodes[id].stop()": `self.nodes[id].stop()
            with open(f"{os.getpid()}-{id}", "a") as journal: print(vars(self.disks[id]), file=journal)`,
    });
    expect((await verdictOf(context, path, { seeds: 28 })).failure).toBeNull();
  });

  it("do not cost a deadlock the setting that turns it on", async (context) => {
    await useToolchain(context, "raft.py");
    enterEmptyFolder();
    writeFileSync("raft.ini", "");
    const path = auditsInPython('"audit.db"', {
      'self.role = "leader"':
        'self.role = "leader"; os.path.exists("raft.ini") and self.lock.acquire()',
    });
    expect((await verdictOf(context, path, { seeds: 1 })).failure?.property).toBe("Deadlock");
  });

  it("give no verdict if the check is interrupted while they are in doubt", async (context) => {
    await useToolchain(context, "raft.py");
    enterEmptyFolder();
    const [controller, signals] = [new AbortController(), folderWith({})];
    const path = auditsInPython('"audit.db"');
    mkdirSync("original");
    appendFileSync(
      path,
      `os.path.isdir("original") or os.makedirs(${JSON.stringify(join(signals, "retried"))}, exist_ok=True)`,
    );
    const verdict = verdictOf(controller, path);
    await expect
      .poll(() => readdirSync(signals), { interval: 5, timeout: 60_000 })
      .toContain("retried");
    controller.abort();
    expect((await verdict).failure).toBeNull();
  });

  it.for([
    ["every run", "True"],
    ["the trial runs and one seed", "DRAW in DRAWS"],
  ] as const)("are not blamed for an exception in %s", async ([, condition], context) => {
    await useToolchain(context, "raft.py");
    const path = copyOf("raft.py", {
      ...pyImport(
        "from random import Random; DRAW, DRAWS = random(), [Random(seed).random() for seed in (0, 9)]",
      ),
      "self.append(NO_OP)": `assert not ${condition}; self.append(NO_OP)`,
    });
    expect(await verdictOf(context, path)).toMatchObject({
      failure: { property: "Exception" },
      clock: "virtual",
      notes: [],
    });
  });

  it("do not hide an exception that needs a subfolder", async (context) => {
    await useToolchain(context, "raft.py");
    enterEmptyFolder();
    mkdirSync("data");
    const path = copyOf("raft.py", {
      ...pyImport("import os"),
      "self.append(NO_OP)": 'assert not os.path.isdir("data"); self.append(NO_OP)',
    });
    expect((await verdictOf(context, path, { seeds: 1 })).failure?.property).toBe("Exception");
  });

  it("keep a subfolder that only a command needs", async (context) => {
    await useToolchain(context, "raft.py");
    enterEmptyFolder();
    mkdirSync("logs");
    const path = savesTermInPython('"."', "0", {
      "self.append(command)": 'pathlib.Path("logs/last").write_text(command); self.append(command)',
    });
    expect((await verdictOf(context, path, { seeds: 1 })).failure).toBeNull();
  });

  it("do not hide a forgotten term behind an old log", async (context) => {
    await useToolchain(context, "raft.py");
    enterEmptyFolder();
    const path = copyOf("raft.py", {
      ...pyImport("import pathlib, pickle"),
      "self.nodes[id] = self": `file, self.disks[id].term = pathlib.Path(str(id)), 0
            if file.exists(): self.disks[id].log = pickle.loads(file.read_bytes())
            self.nodes[id] = self`,
      "self.cluster.network(Message(": `pathlib.Path(str(self.id)).write_bytes(pickle.dumps(self.disk.log))
        self.cluster.network(Message(`,
    });
    const { failure, notes } = await verdictOf(context, path, { seeds: 7 });
    expect(failure?.property).toBe("Forgotten term");
    expect(notes[0]).toContain("empty working folder");
  });
});
