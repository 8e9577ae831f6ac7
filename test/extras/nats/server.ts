// A nats-server for tests: a child process with its own port and folder. `natsServer` is null if the program is not
// installed; the suites are then skipped. NATS_SERVER names another program than the one on the PATH.
// NATS_SERVER_CURRENT names a second, current one, for what an old server cannot do.

import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect, type NatsConnection } from "@nats-io/transport-node";
import { freePorts } from "../../free-ports.ts";

const usualProgram = process.env["NATS_SERVER"] ?? "nats-server";

function versionOf(program: string): string | null {
  const { stdout, error } = spawnSync(program, ["--version"], { encoding: "utf8" });
  return error === undefined ? stdout.trim() : null;
}

/** The version of the installed server, or null. */
export const natsServer: string | null = versionOf(usualProgram);

/** The installed servers, and whether each can keep leases with replicas. */
export const programs = [usualProgram, process.env["NATS_SERVER_CURRENT"] ?? []]
  .flat()
  .flatMap((program) => {
    const version = versionOf(program);
    return version === null
      ? []
      : [{ program, version, isSafe: !/v2\.([0-8]\.|9\.(1?\d|20)$)/.test(version) }];
  });

const children = new Set<ChildProcess>();
process.on("exit", () => {
  for (const child of children) child.kill("SIGKILL");
});

/** A server with JetStream on a folder that outlives `kill`. */
export class Server implements AsyncDisposable {
  readonly port: number;
  readonly #folder = mkdtempSync(join(tmpdir(), "goroutine-kit-nats-"));
  readonly #program: string;
  readonly #flags: readonly string[];
  #child: ChildProcess | null = null;
  readonly #connections: NatsConnection[] = [];

  private constructor(port: number, program: string, flags: readonly string[]) {
    this.#program = program;
    this.port = port;
    this.#flags = flags;
  }

  static start(...flags: readonly string[]): Promise<Server> {
    return Server.startProgram(usualProgram, ...flags);
  }

  static async startProgram(program: string, ...flags: readonly string[]): Promise<Server> {
    const server = new Server((await freePorts(1))[0] as number, program, flags);
    await server.restart();
    return server;
  }

  /** Starts the server on its port and folder. Resolves once it listens, or rejects with its log if it ends first. */
  async restart(...more: readonly string[]): Promise<void> {
    const args = ["-a", "127.0.0.1", "-p", `${this.port}`, "-js", "-sd", this.#folder];
    const child = spawn(this.#program, [...args, ...this.#flags, ...more], {
      stdio: ["ignore", "ignore", "pipe"],
    });
    children.add(child);
    child.once("exit", () => children.delete(child));
    this.#child = child;
    const ports = this.#flags.includes("--cluster") ? ["client", "route"] : ["client"];
    let log = "";
    await new Promise<void>((resolve, reject) => {
      child.stderr.on("data", (text) => {
        log += text;
        if (!ports.every((kind) => log.includes(`Listening for ${kind} connections`))) return;
        // The pipe keeps flowing, so the server never waits to write.
        child.stderr.removeAllListeners("data");
        resolve();
      });
      child.once("close", (status, signal) =>
        reject(new Error(`nats-server ended with ${signal ?? status}:\n${log}`)),
      );
    });
  }

  /** Kills the process. */
  async kill(signal: NodeJS.Signals = "SIGKILL"): Promise<void> {
    const child = this.#child;
    this.#child = null;
    if (child === null || child.exitCode !== null) return;
    const exited = once(child, "exit");
    child.kill(signal);
    await exited;
  }

  /** Suspends the process: connections stay open, but nothing answers. */
  suspend(): void {
    this.#child?.kill("SIGSTOP");
  }

  resume(): void {
    this.#child?.kill("SIGCONT");
  }

  /** Opens a connection, which is closed with the server if not before. */
  async connect(): Promise<NatsConnection> {
    const connection = await connectTo([this.port]);
    this.#connections.push(connection);
    return connection;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const connection of this.#connections) await connection.close();
    await this.kill();
    rmSync(this.#folder, { recursive: true, force: true, maxRetries: 5 });
  }
}

/** Connects to one of the servers on these ports. Reconnects without a limit. */
export function connectTo(ports: readonly number[]): Promise<NatsConnection> {
  return connect({
    servers: ports.map((port) => `127.0.0.1:${port}`),
    maxReconnectAttempts: -1,
    reconnectTimeWait: 50,
    reconnectJitter: 0,
    waitOnFirstConnect: true,
    noAsyncTraces: true,
  });
}

/** Starts `size` servers, which form a cluster if there are several. */
export async function startServers(
  size: number,
  program: string = usualProgram,
): Promise<readonly Server[]> {
  if (size === 1) return [await Server.startProgram(program)];
  const ports = await freePorts(size);
  const routes = ports.map((port) => `nats://127.0.0.1:${port}`);
  return Promise.all(
    routes.map((route, i) =>
      Server.startProgram(
        program,
        "-n",
        `n${i}`,
        "--cluster_name",
        "c",
        "--cluster",
        route,
        "--routes",
        routes.join(),
      ),
    ),
  );
}
