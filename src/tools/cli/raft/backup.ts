/**
 * `raft backup`: writes the store to a file, from a running node or from the data directory of a stopped one.
 * Exit status: 0, the file is durable and can be restored; 1, failed, and no partial file is left; 2, invalid
 * command line.
 */

import { randomUUID } from "node:crypto";
import { createReadStream } from "node:fs";
import { readdir } from "node:fs/promises";
import { get as getPlain, type IncomingMessage } from "node:http";
import { get as getEncrypted } from "node:https";
import process from "node:process";
import { text } from "node:stream/consumers";
import { checkImage, decodeBackup, encodeBackup } from "../../../extras/kv/store/image.ts";
import { KvStore } from "../../../extras/kv/store/store.ts";
import { DiskStorage } from "../../../raft/storage/disk.ts";
import { nodeDirectory } from "../../../raft/storage/node-directory.ts";
import { stateChunks } from "../../../raft/storage/storage.ts";
import { checkAuthority } from "../../../raft/transport/sockets.ts";
import { invalidValue, type Output, UsageError } from "../command-line.ts";
import { type Environment, fileOf, required, runRaftCommand, tokenOf } from "./options.ts";
import { writeAtomically } from "./output-file.ts";
import { withoutCredentials } from "./secrets.ts";

const HELP = `usage: goroutine-kit raft backup --output FILE --from URL [--tls-ca FILE]
                                 [--token-file FILE]
       goroutine-kit raft backup --output FILE --data DIR

Saves a cluster's keys, values and sessions to a file. Use \`goroutine-kit raft
restore\` to create a new cluster from it.

  --output FILE      the file to write; an existing one is replaced only when
                     the backup is complete. A symbolic link is followed; a
                     pipe, a device or a node's data file is rejected
  --from URL         the HTTP address of a running node; the backup includes
                     every write acknowledged so far
  --data DIR         the data directory of a stopped node, for a cluster that
                     has lost its majority. The backup may miss acknowledged
                     writes and include unacknowledged ones
  --tls-ca FILE      the certificate authority that signed the node's
                     certificate
  --token-file FILE  the cluster's token; or set RAFT_TOKEN
  --help             print this text
`;

const command = {
  name: "raft backup",
  help: HELP,
  options: {
    output: "string",
    from: "string",
    data: "string",
    "tls-ca": "string",
    "token-file": "string",
  },
  alternatives: ["from", "data"],
} as const;

export function backup(
  args: readonly string[],
  output: Output,
  environment: Environment = process.env,
): Promise<number> {
  return runRaftCommand(command, args, environment, output, async (values, warn) => {
    const { from, data } = values;
    const file = required("output", values.output);
    if ((from === undefined) === (data === undefined))
      throw new UsageError("either --from or --data is required");
    const ca = values["tls-ca"];
    const chunks =
      from === undefined
        ? backupOfDirectory(data as string)
        : backupOfNode(from, warn, {
            token: tokenOf(values["token-file"], environment),
            ca: ca === undefined ? undefined : fileOf("tls-ca", ca),
          });
    const { bytes, checked } = await writeAtomically(file, chunks, (path) =>
      decodeBackup(createReadStream(path, { highWaterMark: 4 << 20 }), checkImage),
    );
    output.out(`${file}: ${bytes} bytes, up to version ${checked.version}\n`);
  });
}

/** Returns the URL of a node's backup. It may have the token as its password. */
function backupUrlOf(from: string, warn: (warning: string) => void): URL {
  const given = URL.canParse(from) ? new URL(from) : null;
  // With a raw "/", "?" or "#" in a password, its first part is taken for the host.
  if (
    given === null ||
    !/^https?:$/.test(given.protocol) ||
    (given.pathname + given.search + given.hash).includes("@")
  )
    throw invalidValue("--from", "a URL such as http://127.0.0.1:8001", withoutCredentials(from));
  if (!/^\/(backup\/?)?$/.test(given.pathname) || given.search !== "")
    warn(`the path and query of --from are ignored; the backup is from ${given.origin}/backup`);
  return new URL("/backup", given);
}

const SILENCE_MS = 30_000;

async function* backupOfNode(
  from: string,
  warn: (warning: string) => void,
  { token, ca }: { readonly token: string | undefined; readonly ca: string | undefined },
): AsyncGenerator<Uint8Array, void, void> {
  if (ca !== undefined) checkAuthority(ca, "--tls-ca");
  const url = backupUrlOf(from, warn);
  const shown = url.origin + url.pathname;
  const get = url.protocol === "https:" ? getEncrypted : getPlain;
  const headers =
    token === undefined ? {} : { authorization: `Bearer ${Buffer.from(token).toString("latin1")}` };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    const request = get(url, { headers, timeout: SILENCE_MS, ca }, resolve);
    // The error for a host with several addresses has no message.
    request.on("error", (cause: NodeJS.ErrnoException) =>
      reject(new Error(`${shown} did not answer: ${cause.message || cause.code}`, { cause })),
    );
    request.on("timeout", () => request.destroy(new Error(`it was silent for ${SILENCE_MS} ms`)));
  });
  if (response.statusCode !== 200) {
    const body = (await text(response)).trim();
    throw new Error(`${shown} responded with status ${response.statusCode}: ${body}`);
  }
  try {
    yield* response;
  } catch (cause) {
    throw new Error(`${shown} ended the connection before the backup was complete`, { cause });
  }
}

const noLog = (path: string) => new Error(`${path} contains no log of a key-value store`);

async function* backupOfDirectory(path: string): AsyncGenerator<Uint8Array, void, void> {
  // Opening a directory without a log would create one.
  if (!(await readdir(path)).some((name) => name.startsWith("segment-"))) throw noLog(path);
  const storage = new DiskStorage(nodeDirectory(path));
  const { snapshot, entries } = await storage.load();
  try {
    const store = new KvStore();
    if (snapshot !== null) await store.restoreFrom(stateChunks(storage, snapshot.index));
    for (const { index, kind, data } of entries)
      if (kind === "command" && index > (snapshot?.index ?? 0)) store.apply(data, index);
    if (store.version === 0) throw noLog(path);
    const { version, state } = store.copy();
    yield* encodeBackup({ nonce: randomUUID(), version }, state);
  } finally {
    await storage.close();
  }
}
