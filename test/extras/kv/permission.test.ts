// Under --permission without --allow-net, whatever listens or connects fails with an error that the program can catch.

import { fileURLToPath, pathToFileURL } from "node:url";
import { expect, it } from "vitest";
import { compiledFile } from "../../compiled.ts";
import { freePorts } from "../../free-ports.ts";
import { runNode } from "../../run-program.ts";

const urlOf = (folder: string) =>
  pathToFileURL(
    compiledFile(fileURLToPath(new URL(`../../../src/${folder}/index.ts`, import.meta.url))),
  ).href;

const programFor = (port: number) => `
  import { KvClient, KvServer } from "${urlOf("extras/kv")}";
  import { newNode as goroutines } from "${urlOf("raft/csp")}";
  import { newNode as threads } from "${urlOf("raft/threads")}";
  import { MemoryDisk, MemoryStorage } from "${urlOf("raft/storage")}";

  const report = (error) => console.log(error.code ?? error.name, error.message.includes("--allow-net"));
  const listen = { host: "127.0.0.1", port: 0 };
  for (const makeNode of [goroutines, threads])
    for (const http of [undefined, listen]) {
      const storage = new MemoryStorage(new MemoryDisk());
      const server = new KvServer({ id: 1, makeNode, storage, listen, http, peers: new Map([[1, listen]]), membership: "founder" });
      await server.start().then(() => server.stop()).then(() => console.log("started"), report);
    }
  if (!process.permission.has("net")) {
    const client = new KvClient({ nodes: ["127.0.0.1:${port}"], timeoutMs: Temporal.Duration.from("PT0.3S") });
    await client.get("key").catch(report);
    client.close();
  }`;

it.each([
  [[], `${"ERR_ACCESS_DENIED true\n".repeat(4)}KvTimeoutError true\n`],
  [["--allow-net"], "started\n".repeat(4)],
])("with the flags %j, the program goes on and ends by itself", async (flags, stdout) => {
  const [port = 0] = await freePorts(1);
  const args = [
    "--permission",
    "--allow-fs-read=*",
    ...flags,
    "--input-type=module",
    "-e",
    programFor(port),
  ];
  expect(await runNode(args)).toMatchObject({ status: 0, stdout });
});
