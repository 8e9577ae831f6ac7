// Runs three nodes of the store as processes, through a kill of each, a backup and a restore. The arguments are six
// free ports.

import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { KvClient } from "goroutine-kit/raft/kv";

const cli = fileURLToPath(new URL("cli/main.js", import.meta.resolve("goroutine-kit")));
const ids = [1, 2, 3];
const addressOf = (id) => `127.0.0.1:${process.argv[1 + id]}`;
const httpOf = (id) => `127.0.0.1:${process.argv[4 + id]}`;
const peers = ids.map((id) => `${id}=${addressOf(id)}`).join();
const optionsOf = (id, data) => ["--id", id, "--data", `${data}-${id}`, "--peers", peers];

const running = new Map();
const written = [];

function start(id, data) {
  const command = [cli, "raft", "serve", ...optionsOf(id, data), "--http", httpOf(id)];
  const node = spawn(process.execPath, command);
  for (const output of [node.stdout, node.stderr])
    output.on("data", (text) => console.log(`${text}`.trim()));
  running.set(id, { node, closed: once(node, "close") });
}

async function kill(id) {
  const { node, closed } = running.get(id);
  running.delete(id);
  node.kill("SIGKILL");
  await closed;
}

/** Checks that the cluster has all earlier keys, and writes another. */
async function readAndWrite(key) {
  const client = new KvClient({ nodes: [...running.keys()].map(addressOf), timeoutMs: 60_000 });
  try {
    for (const earlier of written)
      assert.equal(await client.getText(earlier), `value of ${earlier}`);
    await client.set(key, `value of ${key}`);
    written.push(key);
  } finally {
    client.close();
  }
}

function raft(...words) {
  execFileSync(process.execPath, [cli, "raft", ...words], { stdio: "pipe" });
}

try {
  for (const id of ids) start(id, "first");
  await readAndWrite("at the start");
  // Each write needs the node that was killed before, and one of the three is the leader.
  for (const id of ids) {
    await kill(id);
    await readAndWrite(`without ${id}`);
    start(id, "first");
  }
  raft("backup", "--from", `http://${httpOf(1)}`, "--output", "raft.backup");
  await Promise.all(ids.map(kill));
  for (const id of ids) {
    raft("restore", "--backup", "raft.backup", ...optionsOf(id, "second"));
    start(id, "second");
  }
  await readAndWrite("after the restore");
} finally {
  await Promise.all([...running.keys()].map(kill));
}
console.log("all keys were restored");
