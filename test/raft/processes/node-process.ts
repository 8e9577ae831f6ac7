// Raft nodes as processes, started with the command that users run, and the faults that tests can inject.

import { type ChildProcess, type StdioOptions, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync } from "node:fs";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { compiledProgram } from "../../compiled.ts";
import { freePorts } from "../../free-ports.ts";
import { Proxy } from "./proxy.ts";

const store = [
  ...compiledProgram(new URL("../../../src/tools/cli/main.ts", import.meta.url)),
  "raft",
  "serve",
];
const registers = compiledProgram(new URL("programs/register-node.ts", import.meta.url));
const fullDisk = new URL("full-disk.mjs", import.meta.url).href;

/** Windows can only kill another process. It cannot suspend it or ask it to stop. */
export const hasSignals: boolean = process.platform !== "win32";
/** The status that `stop` returns for a node that was running. */
export const stoppedStatus: number | null = hasSignals ? 0 : null;

export class NodeProcess {
  readonly id: number;
  readonly #args: readonly string[];
  readonly #data: string;
  /** The disk counts as full while this file exists. */
  readonly #fullDisk: string;
  #child: ChildProcess | null = null;
  #exited: Promise<number | null> = Promise.resolve(null);
  /** Its output on stdout and stderr since it was last started. */
  output = "";
  /** Its limit on open files, if it is to be lower than usual. Needs sh. */
  maxOpenFiles: number | null = null;

  constructor(
    id: number,
    data: string,
    args: readonly string[],
    command: readonly string[] = store,
  ) {
    this.id = id;
    this.#data = data;
    this.#fullDisk = `${data}.full`;
    const program = ["--import", fullDisk, ...command];
    this.#args = [...program, "--id", String(id), "--data", data, ...args];
  }

  /** Starts the process and waits until it reports that it is ready. Rejects if it exits before that. */
  async start(...more: readonly string[]): Promise<void> {
    const { stdout, stderr } = this.#spawn("pipe", more);
    await new Promise<void>((resolve, reject) => {
      const read = (text: Buffer) => {
        this.output += text;
        if (this.output.includes(": ready")) resolve();
      };
      stdout?.on("data", read);
      stderr?.on("data", read);
      this.#child?.once("exit", () => reject(new Error(`node ${this.id} exited: ${this.output}`)));
    });
  }

  /** Starts the process with stdout and stderr redirected to a file that refuses every write. */
  startWithUnwritableOutput(): void {
    const readOnly = openSync(new URL(fullDisk), "r");
    this.#spawn(["ignore", readOnly, readOnly]);
    closeSync(readOnly);
  }

  /** Stops reading stdout and stderr, as `| head` does. */
  closeOutput(): void {
    this.#child?.stdout?.destroy();
    this.#child?.stderr?.destroy();
  }

  #spawn(stdio: StdioOptions, more: readonly string[] = []): ChildProcess {
    const args = [...this.#args, ...more];
    const env = { ...process.env, FULL_DISK: this.#fullDisk };
    const limited = ["-c", `ulimit -n ${this.maxOpenFiles} && exec "$@"`, "sh", process.execPath];
    const child =
      this.maxOpenFiles === null
        ? spawn(process.execPath, args, { stdio, env })
        : spawn("sh", [...limited, ...args], { stdio, env });
    this.#child = child;
    this.#exited = once(child, "close").then(([status]) => status as number | null);
    this.output = "";
    return child;
  }

  /** Kills the process with SIGKILL. */
  async kill(): Promise<void> {
    await this.#end("SIGKILL");
  }

  /** Stops the process with SIGTERM and returns its exit status. */
  async stop(): Promise<number | null> {
    return this.#end("SIGTERM");
  }

  /** Simulates a closed terminal: the shell and the kernel each send SIGHUP. Returns the exit status. */
  async closeTerminal(): Promise<number | null> {
    this.closeOutput();
    this.#child?.kill("SIGHUP");
    return this.#end("SIGHUP");
  }

  /** Suspends the process until `resume`. */
  pause(): void {
    this.#child?.kill("SIGSTOP");
  }

  resume(): void {
    this.#child?.kill("SIGCONT");
  }

  /** Makes all its writes to disk fail until `freeDisk`. */
  async fillDisk(): Promise<void> {
    await writeFile(this.#fullDisk, "");
  }

  async freeDisk(): Promise<void> {
    await rm(this.#fullDisk, { force: true });
  }

  /** Deletes its directory. The process must have ended. */
  async wipe(): Promise<void> {
    await rm(this.#data, { recursive: true });
  }

  /** Waits until the process has exited and returns its status. */
  async ended(): Promise<number | null> {
    const status = await this.#exited;
    this.#child = null;
    return status;
  }

  async #end(signal: NodeJS.Signals): Promise<number | null> {
    this.#child?.kill(signal);
    return this.ended();
  }
}

/** The connection between two nodes, in one direction. */
interface Link {
  readonly ends: readonly number[];
  readonly proxy: Proxy;
}

/** A cluster of processes whose nodes connect to each other through proxies. */
export class ProcessCluster {
  readonly nodes: readonly NodeProcess[];
  /** The nodes' addresses for clients, which do not go through proxies. */
  readonly addresses: readonly string[];
  /** True if the nodes run register-node.ts instead of the store. */
  readonly forwards: boolean;
  readonly #links: readonly Link[];

  private constructor(
    nodes: readonly NodeProcess[],
    addresses: readonly string[],
    links: readonly Link[],
    forwards: boolean,
  ) {
    this.nodes = nodes;
    this.addresses = addresses;
    this.#links = links;
    this.forwards = forwards;
  }

  /** Makes the nodes 1 to `count`, with their data in folders under `base`, and does not start them. */
  static async make(
    base: string,
    count: number,
    more: readonly string[],
    forwards = false,
  ): Promise<ProcessCluster> {
    const ports = await freePorts(forwards ? 2 * count : count);
    const addresses = ports.slice(-count).map((port) => `127.0.0.1:${port}`);
    const ids = addresses.map((_, at) => at + 1);
    const links: Link[] = [];
    const nodes: NodeProcess[] = [];
    for (const id of ids) {
      const peers: string[] = [];
      for (const other of ids) {
        const port = ports[other - 1] as number;
        if (other === id) {
          peers.push(`${id}=127.0.0.1:${port}`);
          continue;
        }
        const proxy = await Proxy.to(port);
        links.push({ ends: [id, other], proxy });
        peers.push(`${other}=127.0.0.1:${proxy.port}`);
      }
      const args = ["--peers", peers.join(), ...more];
      if (forwards) args.push(`--http=${addresses[id - 1]}`);
      nodes.push(new NodeProcess(id, join(base, String(id)), args, forwards ? registers : store));
    }
    return new ProcessCluster(nodes, addresses, links, forwards);
  }

  /** Cuts the node off from the others until `heal`. Clients still reach all nodes. */
  isolate({ id }: NodeProcess): void {
    for (const { ends, proxy } of this.#links) if (ends.includes(id)) proxy.cut();
  }

  heal(): void {
    for (const { proxy } of this.#links) proxy.heal();
  }

  async close(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.kill()));
    await Promise.all(this.#links.map(({ proxy }) => proxy.close()));
  }
}
