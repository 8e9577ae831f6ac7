/**
 * `raft serve`: runs one node of a replicated key-value store until it is stopped. Exit status: 0, stopped by
 * a signal; 1, the node could not start or has failed; 2, invalid command line.
 */

import process from "node:process";
import { KvServer, type KvServerOptions } from "../../../extras/kv/server/server.ts";
import { newNode as newCspNode } from "../../../raft/csp/node.ts";
import { OptionError } from "../../../raft/rules/index.ts";
import { DiskStorage } from "../../../raft/storage/disk.ts";
import { nodeDirectory } from "../../../raft/storage/node-directory.ts";
import { newNode as newThreadsNode } from "../../../raft/threads/node.ts";
import { describeAddress } from "../../../raft/transport/address.ts";
import { checkCertificates } from "../../../raft/transport/sockets.ts";
import { type Output, UsageError, type Values, wholeNumber } from "../command-line.ts";
import { readStyle } from "../style.ts";
import { type Logger, loggerFor, observerWith } from "./log.ts";
import {
  addressOf,
  durationOf,
  type Environment,
  fileOf,
  listOf,
  peersOf,
  required,
  runRaftCommand,
  sizeOf,
  tokenOf,
} from "./options.ts";

const HELP = `usage: goroutine-kit raft serve --id N --data DIR --peers N=HOST:PORT,...
                                [options]

Runs one node of a replicated key-value store. A write is acknowledged once a
majority of nodes have it on disk.

  --id N                  this node's numeric id
  --data DIR              the directory for its log and snapshots; created if it
                          does not exist
  --peers 1=HOST:PORT,..  the addresses of all nodes, including this one; the
                          default host is 127.0.0.1
  --listen HOST:PORT      the address to listen on, if it differs from the one
                          in --peers
  --http HOST:PORT        serve HTTP on this address: /kv/KEY, /watch, /status,
                          /ready, /metrics, and a page at /
  --join                  wait to be added to an existing cluster with PUT
                          /members/N on one of its nodes; a node that has
                          founded a cluster alone needs this before it can grow
  --cluster NAME          refuse nodes and clients of any other cluster (default
                          goroutine-kit)

A node that listens only on this machine's loopback address needs no
credentials. Otherwise all three TLS files and a token are required:

  --tls-cert FILE         this node's certificate (PEM)
  --tls-key FILE          its private key
  --tls-ca FILE           the certificate authority that must have signed every
                          node's certificate
  --token-file FILE       the token that clients must present; or set RAFT_TOKEN
  --insecure              run without TLS or a token on a trusted network
  --http-names NAME,..    host names that browsers use for this node, if there
                          is no token

  --quota-mb N            the maximum total size of keys and values, in MB or
                          with a unit, such as 2GB (default 1024)
  --election-timeout-ms N the election timeout, in milliseconds or with a unit,
                          such as 1.5s (default 1000)
  --heartbeat-ms N        the interval between a leader's heartbeats, in the
                          same units (default a tenth of the election timeout)
  --snapshot-every N      take a snapshot every N log entries (default 100000)
                          or 128 MiB, whichever comes first
  --style channels|locks  run the Raft with goroutines and channels (default),
                          or with threads and a lock
  --help                  print this text

Each option can also be set in the environment, for example --data as RAFT_DATA.
`;

const optionKinds = {
  id: "string",
  data: "string",
  peers: "string",
  listen: "string",
  http: "string",
  join: "boolean",
  cluster: "string",
  "tls-cert": "string",
  "tls-key": "string",
  "tls-ca": "string",
  "token-file": "string",
  insecure: "boolean",
  "http-names": "string",
  "quota-mb": "string",
  "election-timeout-ms": "string",
  "heartbeat-ms": "string",
  "snapshot-every": "string",
  style: "string",
} as const;

const command = {
  name: "raft serve",
  help: HELP,
  options: optionKinds,
};

/**
 * Runs the command until the signal aborts, and returns its exit status. Rejects only because of a bug in
 * this package.
 */
export function serve(
  args: readonly string[],
  output: Output,
  stop: AbortSignal,
  environment: Environment = process.env,
): Promise<number> {
  return runRaftCommand(command, args, environment, output, async (values) => {
    const { id, data, raftName, options } = served(values, environment);
    const log = loggerFor(id, output.out);
    try {
      const storage = new DiskStorage(nodeDirectory(data), {
        onSync: (tookMs) => server.service.metrics.syncs.observe(tookMs),
        onTornTail: ({ file, offset, bytesCut }) =>
          log(
            "warn",
            `cut ${bytesCut} bytes at byte ${offset} of ${file}, an incomplete write left by a crash`,
          ),
      });
      const server = new KvServer({ ...options, id, storage, observer: observerWith(log) });
      await run(server, stop, raftName, log);
    } catch (error) {
      if (error instanceof OptionError) throw new UsageError(error.message);
      if (error instanceof Error) error.message = `node ${id}: ${error.message}`;
      throw error;
    }
  });
}

/** Serves until the signal aborts. Throws the error of a node that fails. */
async function run(
  server: KvServer,
  stop: AbortSignal,
  raftName: string,
  log: Logger,
): Promise<void> {
  await server.start();
  const { httpAddress, service } = server;
  const http = httpAddress === null ? "" : `, ${service.scheme}://${describeAddress(httpAddress)}`;
  log("info", `ready (${raftName}) at ${describeAddress(server.transport.address)}${http}`);
  const stopped = new Promise<"stopped">((resolve) => {
    if (stop.aborted) resolve("stopped");
    stop.addEventListener("abort", () => resolve("stopped"), { once: true });
  });
  if ((await Promise.race([stopped, server.ended()])) === "stopped") {
    log("info", "stopping");
    await server.handOver();
  }
  await server.stop();
  log("info", "stopped");
}

function served(values: Values<typeof optionKinds>, environment: Environment) {
  const { http, cluster } = values;
  const raftName = readStyle(values.style) ?? "csp";
  const id = wholeNumber("--id", required("id", values.id));
  const data = required("data", values.data);
  const peers = peersOf(required("peers", values.peers));
  const own = peers.get(id);
  if (own === undefined) throw new UsageError(`--peers has no address for node ${id}`);
  const tls = certificatesOf(values);
  const token = tokenOf(values["token-file"], environment);
  const number = (
    name: Exclude<keyof typeof values, "join" | "insecure">,
    parse: typeof wholeNumber,
  ) => (values[name] === undefined ? undefined : parse(`--${name}`, values[name]));
  const options: Omit<KvServerOptions, "id" | "storage"> = {
    makeNode: raftName === "csp" ? newCspNode : newThreadsNode,
    listen: values.listen === undefined ? own : addressOf(values.listen),
    advertise: describeAddress(own),
    peers,
    membership: values.join ? "joiner" : "founder",
    exposure: values.insecure ? "insecure" : "guarded",
    hosts: listOf(values["http-names"] ?? "").map(hostOf),
    http: http === undefined ? undefined : addressOf(http),
    cluster,
    tls,
    token,
    limits: { maxStoreBytes: number("quota-mb", sizeOf) },
    electionTimeoutMs: number("election-timeout-ms", durationOf),
    heartbeatMs: number("heartbeat-ms", durationOf),
    snapshotEveryEntries: number("snapshot-every", wholeNumber),
  };
  return { id, data, raftName, options };
}

function certificatesOf(values: Values<typeof optionKinds>) {
  const names = ["tls-cert", "tls-key", "tls-ca"] as const;
  if (names.every((name) => values[name] === undefined)) return undefined;
  const [cert = "", key = "", ca = ""] = names.map((name) =>
    fileOf(name, required(name, values[name])),
  );
  checkCertificates({ cert, key, ca }, "--tls-");
  return { cert, key, ca };
}

/** Returns the host as a browser sends it, from a name that may have a scheme or a port. */
function hostOf(name: string): string {
  const url = name.includes("://") ? name : `http://${name}`;
  return URL.canParse(url) ? new URL(url).hostname : name;
}
