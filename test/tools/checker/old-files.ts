// Go and Python programs that save files outside the temporary folder.

import { onTestFinished } from "vitest";
import type { Edits } from "../../examples/raft/edits.ts";
import { folderWith } from "../../temporary-folder.ts";
import { copyOf } from "./programs.ts";
import { pyImport } from "./variants.ts";

export const savesTermInPython = (folder: string, name: string, edits: Edits = {}): string =>
  copyOf("raft.py", {
    ...pyImport("import os, pathlib, time"),
    "self.majority = size // 2 + 1": `self.majority = size // 2 + 1
        self.files = [pathlib.Path(${folder}, f"{${name}}-{id}") for id in range(size)]
        for disk, file in zip(self.disks, self.files):
            disk.term = int(file.read_text() or 0) if file.exists() else 0`,
    "self.cluster.network(Message(": `self.cluster.files[self.id].write_text(str(self.disk.term))
        self.cluster.network(Message(`,
    ...edits,
  });

export const makesFolderInGo = (folder: string, name: string): string =>
  copyOf("raft.go", {
    '"fmt"': '"fmt"; "os"',
    "c := &cluster{": `if err := os.Mkdir(fmt.Sprint(${folder}, "/", ${name}), 0700); err != nil { panic(err) }
      c := &cluster{`,
  });

export const enterEmptyFolder = (): void => {
  const before = process.cwd();
  process.chdir(folderWith({}));
  onTestFinished(() => process.chdir(before));
};

export const loadsSlowly: Edits = {
  "for disk, file in zip(self.disks, self.files):": `def load(disk, file):
            sleep(0.1)`,
  "self.apply = apply": "self.apply, self.load = apply, load",
  "self.nodes[id] = self": "self.load(self.disks[id], self.files[id]); self.nodes[id] = self",
};

export const beside = "os.path.dirname(os.path.abspath(__file__))";

export const auditsInPython = (database: string, edits: Edits = {}): string =>
  copyOf("raft.py", {
    ...pyImport(`import os, sqlite3, tempfile, time
ROWS = [(int(time.time()),)]
def audit():
    with sqlite3.connect(${database}) as db:
        db.execute("create table if not exists runs(start primary key)")
        db.execute("insert into runs values(?)", ROWS.pop())`),
    "self.append(NO_OP)": "ROWS and audit(); self.append(NO_OP)",
    ...edits,
  });
