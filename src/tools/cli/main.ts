#!/usr/bin/env node
/**
 * `goroutine-kit`: the package's command. Each subcommand is a file of its own, which is loaded only when it
 * is used. Exit status: that of the subcommand; 2 if there is none of that name.
 */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { ROOT } from "../root.ts";
import { runIfMain } from "./command-line.ts";
import type { Terminal } from "./terminal.ts";

interface Command {
  /** The name as typed: one or two words. */
  readonly name: string;
  readonly summary: string;
  run(args: readonly string[], terminal: Terminal): Promise<number>;
}

const COMMANDS: readonly Command[] = [
  {
    name: "compare",
    summary: "benchmark the Raft with goroutines against the one with threads",
    run: async (args, terminal) => (await import("./compare.ts")).compare(args, terminal),
  },
  {
    name: "examples",
    summary: "list the paired examples, or run one and show its four programs side by side",
    run: async (args, terminal) => (await import("./examples.ts")).examples(args, terminal),
  },
  {
    name: "raft serve",
    summary: "run one node of a replicated key-value store",
    run: async (args, terminal) =>
      (await import("./raft/serve.ts")).serve(
        args,
        { out: terminal.log, err: terminal.err },
        terminal.interrupted,
      ),
  },
  {
    name: "raft backup",
    summary: "write the contents of a cluster to a file",
    run: async (args, terminal) => (await import("./raft/backup.ts")).backup(args, terminal),
  },
  {
    name: "raft restore",
    summary: "restore a backup onto a node in a new cluster",
    run: async (args, terminal) => (await import("./raft/restore.ts")).restore(args, terminal),
  },
  {
    name: "simulate",
    summary: "test Raft clusters in virtual time, with injected faults",
    run: async (args, terminal) => (await import("./simulate.ts")).simulate(args, terminal),
  },
  {
    name: "metrics",
    summary: "measure the length and complexity of TypeScript, Go and Python sources",
    run: async (args, terminal) => (await import("./metrics.ts")).metrics(args, terminal),
  },
];

const WIDEST = Math.max(...COMMANDS.map(({ name }) => name.length));

const HELP = `usage: goroutine-kit COMMAND [options]

${COMMANDS.map(({ name, summary }) => `  ${name.padEnd(WIDEST)}  ${summary}`).join("\n")}

  --help     print this text, or the help of a command
  --version  print the version
`;

/** Runs the subcommand named by the arguments, and returns its exit status. */
export async function main(args: readonly string[], terminal: Terminal): Promise<number> {
  const [first] = args;
  if (first === "--version") {
    terminal.out(`${version()}\n`);
    return 0;
  }
  if (first === undefined || first === "--help" || first === "-h" || first === "help") {
    terminal.out(HELP);
    return first === undefined ? 2 : 0;
  }
  const command = COMMANDS.find(({ name }) => startsWith(args, name.split(" ")));
  if (command === undefined) return refuse(args, terminal);
  return command.run(args.slice(command.name.split(" ").length), terminal);
}

function startsWith(args: readonly string[], words: readonly string[]): boolean {
  return words.every((word, i) => args[i] === word);
}

function refuse([first = "", ...rest]: readonly string[], { err }: Terminal): number {
  const longer = COMMANDS.filter(({ name }) => name.startsWith(`${first} `));
  const problem =
    longer.length > 0
      ? `${first} is incomplete; use ${longer.map(({ name }) => name).join(", ")}`
      : unknownCommand(first, rest);
  err(`goroutine-kit: ${problem}\n\n${HELP}`);
  return 2;
}

/** Repeats `word` only if it looks like a mistyped command. Anything else may be a token or a URL with a password. */
function unknownCommand(word: string, rest: readonly string[]): string {
  const precedesCommand = COMMANDS.some(({ name }) => rest.includes(name.replace(/ .*/, "")));
  const isWord = /^-{0,2}[a-z]{1,12}$/.test(word) && word !== process.env["RAFT_TOKEN"]?.trim();
  return isWord && !precedesCommand
    ? `unknown command ${word}`
    : "unknown command, which is not shown in case it is a secret; the command must come before its options";
}

function version(): string {
  const manifest = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8")) as {
    readonly version: string;
  };
  return manifest.version;
}

await runIfMain(import.meta.url, main);
