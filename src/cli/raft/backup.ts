/**
 * `raft backup`: writes the store to a file, from a running node or from the data directory of a stopped one.
 * Exit status: 0, the file is durable and can be restored; 1, failed, and no partial file is left; 2, invalid
 * command line.
 */

import { randomUUID } from "node:crypto";
import { createReadStream } from "node:fs";
import { open, readdir, rename, rm } from "node:fs/promises";
import { get as getPlain } from "node:http";
import { get as getEncrypted } from "node:https";
import { dirname } from "node:path";
import process from "node:process";
import { checkImage, decodeBackup, encodeBackup } from "../../raft/kv/store/image.ts";
import { KvStore } from "../../raft/kv/store/store.ts";
import { DiskStorage } from "../../raft/storage/disk.ts";
import { nodeDirectory } from "../../raft/storage/node-directory.ts";
import { statePieces } from "../../raft/storage/storage.ts";
import { checkAuthority } from "../../raft/transport/sockets.ts";
import { type Output, UsageError } from "../command-line.ts";
import { type Environment, fileOf, required, runRaftCommand, tokenOf } from "./options.ts";

const HELP = `usage: goroutine-kit raft backup --output FILE --from URL [--tls-ca FILE] [--token-file FILE]
       goroutine-kit raft backup --output FILE --data DIR

Writes the keys, values and sessions of a cluster to a file, from which \`goroutine-kit raft restore\` creates a new
cluster.

  --output FILE      the file to write; an existing one is replaced only when the backup is complete
  --from URL         the HTTP address of a running node; the backup has every write acknowledged before
  --data DIR         the data directory of a stopped node, for a cluster that has lost its majority. It may lack writes
                     that were acknowledged, and contain writes that were not
  --tls-ca FILE      the certificate authority of the node
  --token-file FILE  the token of the cluster; or set RAFT_TOKEN
  --help             print this text
`;

const optionKinds = {
  output: "string",
  from: "string",
  data: "string",
  "tls-ca": "string",
  "token-file": "string",
} as const;

const command = {
  name: "raft backup",
  help: HELP,
  options: optionKinds,
  alternatives: ["from", "data"],
} as const;

export function backup(
  args: readonly string[],
  output: Output,
  environment: Environment = process.env,
): Promise<number> {
  return runRaftCommand(command, args, environment, output, async (values) => {
    const { from, data } = values;
    const file = required("output", values.output);
    if ((from === undefined) === (data === undefined))
      throw new UsageError("either --from or --data is required");
    const ca = values["tls-ca"];
    const pieces =
      from === undefined
        ? backupOfDirectory(data as string)
        : backupOfNode(from, {
            token: tokenOf(values["token-file"], environment),
            ca: ca === undefined ? undefined : fileOf("tls-ca", ca),
          });
    const { bytes, version } = await writeAtomically(file, pieces);
    output.out(`${file}: ${bytes} bytes, up to version ${version}\n`);
  });
}

async function writeAtomically(file: string, pieces: AsyncIterable<Uint8Array>) {
  const temporary = `${file}.tmp`;
  // A file that is left from an earlier attempt would keep its permissions.
  await rm(temporary, { force: true });
  const handle = await open(temporary, "wx", 0o600);
  let bytes = 0;
  try {
    for await (const piece of pieces) {
      await handle.writeFile(piece);
      bytes += piece.length;
    }
    await handle.sync();
    const { version } = await decodeBackup(
      createReadStream(temporary, { highWaterMark: 4 << 20 }),
      checkImage,
    );
    await rename(temporary, file);
    // Makes the new name durable.
    await nodeDirectory(dirname(file)).sync();
    return { bytes, version };
  } finally {
    await handle.close();
    await rm(temporary, { force: true });
  }
}

const silenceMs = 30_000;

async function* backupOfNode(
  from: string,
  { token, ca }: { readonly token: string | undefined; readonly ca: string | undefined },
): AsyncGenerator<Uint8Array, void, void> {
  if (ca !== undefined) checkAuthority(ca, "--tls-ca");
  if (!URL.canParse(from) || !/^https?:$/.test(new URL(from).protocol))
    throw new UsageError(`--from is ${from}; it must be a URL such as http://127.0.0.1:8001`);
  const url = new URL("/backup", from);
  const get = url.protocol === "https:" ? getEncrypted : getPlain;
  const headers =
    token === undefined ? {} : { authorization: `Bearer ${Buffer.from(token).toString("latin1")}` };
  const response = await new Promise<import("node:http").IncomingMessage>((resolve, reject) => {
    const request = get(
      url,
      { headers, timeout: silenceMs, ...(ca === undefined ? {} : { ca }) },
      resolve,
    );
    request.on("error", reject);
    request.on("timeout", () =>
      request.destroy(new Error(`${url} was silent for ${silenceMs} ms`)),
    );
  });
  if (response.statusCode === 200) {
    try {
      for await (const piece of response as AsyncIterable<Uint8Array>) yield piece;
    } catch (cause) {
      throw new Error(`${url} ended the connection before the backup was complete`, { cause });
    }
    return;
  }
  const body: Uint8Array[] = [];
  for await (const piece of response as AsyncIterable<Uint8Array>) body.push(piece);
  throw new Error(
    `${url} responded with status ${response.statusCode}: ${Buffer.concat(body).toString().trim()}`,
  );
}

const noLog = (path: string) => new Error(`${path} contains no log of a key-value store`);

async function* backupOfDirectory(path: string): AsyncGenerator<Uint8Array, void, void> {
  // Opening a directory without a log would create one.
  if (!(await readdir(path)).some((name) => name.startsWith("segment-"))) throw noLog(path);
  const storage = new DiskStorage(nodeDirectory(path));
  const { snapshot, entries } = await storage.load();
  try {
    const store = new KvStore();
    if (snapshot !== null) await store.restoreFrom(statePieces(storage, snapshot.index));
    for (const { index, kind, data } of entries)
      if (kind === "command" && index > (snapshot?.index ?? 0)) store.apply(data, index);
    if (store.version === 0) throw noLog(path);
    const { version, state } = store.copy();
    yield* encodeBackup({ nonce: randomUUID(), version }, state);
  } finally {
    await storage.close();
  }
}
