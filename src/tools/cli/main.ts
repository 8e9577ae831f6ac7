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
import { nearest } from "./nearest.ts";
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
    summary: "list the paired examples, or run one and show its four programs",
    run: async (args, terminal) => (await import("./examples.ts")).examples(args, terminal),
  },
  {
    name: "explore",
    summary: "run a program under many schedules, and list its outcomes",
    run: async (args, terminal) => (await import("./explore.ts")).explore(args, terminal),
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
    summary: "measure the length and complexity of TypeScript, Go and Python",
    run: async (args, terminal) => (await import("./metrics.ts")).metrics(args, terminal),
  },
];

const WIDEST = Math.max(...COMMANDS.map(({ name }) => name.length));

const HELP = `usage: goroutine-kit COMMAND [options]

${listOf(COMMANDS)}

  --help     print this text, or the help of a command
  --version  print the version
`;

const RAFT_COMMANDS = COMMANDS.filter(({ name }) => name.startsWith("raft "));

const RAFT_HELP = `usage: goroutine-kit raft COMMAND [options]

${listOf(RAFT_COMMANDS)}

  --help  print this text, or the help of a command
`;

const HELP_WORDS = ["--help", "-h", "help"];

/** The words that people may try, with the command that each stands for. In a clone, `compare` is `npm run bench`. */
const MEANINGS = new Map<string, string>([
  ...["raft", "--help", "--version"].map((word) => [word, word] as const),
  ...COMMANDS.map(({ name }) => [name, name] as const),
  ...RAFT_COMMANDS.map(({ name }) => [name.replace("raft ", ""), name] as const),
  ["bench", "compare"],
]);

function listOf(commands: readonly Command[]): string {
  return commands.map(({ name, summary }) => `  ${name.padEnd(WIDEST)}  ${summary}`).join("\n");
}

/** Runs the subcommand named by the arguments, and returns its exit status. */
export async function main(args: readonly string[], terminal: Terminal): Promise<number> {
  const [first, second = ""] = args;
  if (first === "--version") {
    const manifest = readFileSync(join(ROOT, "package.json"), "utf8");
    terminal.out(`${(JSON.parse(manifest) as { version: string }).version}\n`);
    return 0;
  }
  if (first === undefined || HELP_WORDS.includes(first)) {
    terminal.out(HELP);
    return first === undefined ? 2 : 0;
  }
  if (first === "raft" && HELP_WORDS.includes(second)) {
    terminal.out(RAFT_HELP);
    return 0;
  }
  const command = COMMANDS.find(({ name }) => name.split(" ").every((word, i) => args[i] === word));
  if (command === undefined) {
    const problem =
      first === "raft" ? unknownRaftCommand(second) : unknownCommand(first, args.slice(1));
    terminal.err(`goroutine-kit: ${problem}\n`);
    return 2;
  }
  return command.run(args.slice(command.name.split(" ").length), terminal);
}

function meaningOf(word: string): string | undefined {
  return MEANINGS.get(nearest(word, [...MEANINGS.keys()]) ?? "");
}

/** Never repeats `word`, which may be a secret. */
function unknownRaftCommand(word: string): string {
  const meant = meaningOf(word);
  return meant?.startsWith("raft ")
    ? `unknown raft command; did you mean ${meant}?`
    : `raft is incomplete; use ${RAFT_COMMANDS.map(({ name }) => name).join(", ")}`;
}

/** Repeats `word` only if it looks like a mistyped command. Anything else may be a token or a URL with a password. */
function unknownCommand(word: string, rest: readonly string[]): string {
  const precedesCommand = COMMANDS.some(({ name }) => rest.includes(name.replace(/ .*/, "")));
  const isWord = /^-{0,2}[a-z]{1,12}$/.test(word) && word !== process.env["RAFT_TOKEN"]?.trim();
  const hidden = "unknown command, which is not shown in case it is a secret";
  const meant = meaningOf(word);
  if (precedesCommand && meant === undefined)
    return `${hidden}; the command must come before its options`;
  const advice = meant === undefined ? "see --help" : `did you mean ${meant}?`;
  return `${isWord && !precedesCommand ? `unknown command ${word}` : hidden}; ${advice}`;
}

await runIfMain(import.meta, main);
