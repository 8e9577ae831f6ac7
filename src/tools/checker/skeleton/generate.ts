/**
 * Generates a skeleton from the small Raft, by replacing the bodies of its rules with instructions.
 *
 * Invariant: a method or a name that the example no longer has is an error, so the two cannot drift apart.
 */

import { join } from "node:path";
import { ROOT, readText } from "../../root.ts";
import { wrapLine } from "../../wrap.ts";
import { GAPS, type Gap, INTRODUCTION } from "./gaps.ts";
import { mergeQueueRaft } from "./queue.ts";

const WIDTH = 76;

interface Syntax {
  readonly comment: string;
  /** The indentation of a method's body. */
  readonly indent: string;
  /** Returns the start of a method's first line. */
  readonly header: (name: string) => string;
  /** The body of a method that has only its gap, by the type of its reply. */
  readonly placeholders: Readonly<Partial<Record<NonNullable<Gap["returns"]> | "none", string>>>;
  /**
   * The first statement of `onTimeout`. It resets the timer, since a timer thread would spin on a deadline that has
   * passed.
   */
  readonly rearm: string;
  /** Pitfalls of the language, by method. */
  readonly cautions?: Readonly<Record<string, string>>;
  /** The names that differ from TypeScript's by more than `spell`. */
  readonly names: Readonly<Record<string, string>>;
  readonly spell: (name: string) => string;
}

const TYPESCRIPT: Syntax = {
  comment: "//",
  indent: "    ",
  header: (name) => `  #${name}(`,
  placeholders: {
    VoteReply: 'return { kind: "VoteReply", granted: false };',
    AppendReply: 'return { kind: "AppendReply", success: false, index: 0 };',
  },
  rearm: "this.#resetTimer(this.#timeoutMs);",
  names: {},
  spell: (name) => name,
};

const GO: Syntax = {
  comment: "//",
  indent: "\t",
  header: (name) => `func (n *node) ${name}(`,
  placeholders: {
    VoteReply: "return voteReply{granted: false}",
    AppendReply: "return appendReply{success: false, index: 0}",
  },
  rearm: "n.resetTimer(n.timeout)",
  cautions: {
    becomeCandidate: "`votes` starts as nil, so assign a new map.",
    replicate:
      "A slice of the log is not a copy: it shares memory that a later leader's entries can overwrite while the message is in flight.",
  },
  names: {
    HEARTBEAT_MS: "heartbeat",
    MAX_ENTRIES: "maxEntries",
    NO_OP: "noOp",
    timeoutMs: "timeout",
    null: "nobody",
  },
  spell: (name) => name.replace(/^[A-Z]/, (letter) => letter.toLowerCase()),
};

const PYTHON: Syntax = {
  comment: "#",
  indent: "        ",
  header: (name) => `    def ${name}(`,
  placeholders: {
    VoteReply: "return VoteReply(granted=False)",
    AppendReply: "return AppendReply(success=False, index=0)",
    none: "pass",
  },
  rearm: "self.reset_timer(self.timeout)",
  names: { HEARTBEAT_MS: "HEARTBEAT", timeoutMs: "timeout", null: "None" },
  spell: (name) => (/^[A-Z]/.test(name) ? name : name.replace(/[A-Z]/g, "_$&").toLowerCase()),
};

const SYNTAXES = {
  "raft.ts": TYPESCRIPT,
  "raft.threads.ts": TYPESCRIPT,
  "raft.go": GO,
  "variants/raft_mutex.go": GO,
  "raft.py": PYTHON,
  "variants/raft_queue.py": PYTHON,
};

export type Example = keyof typeof SYNTAXES;

/** Returns an example as a program that stands alone, and refers to no other file. */
export function standaloneSource(example: Example): string {
  const read = (file: Example) => readText(join(ROOT, "examples", "10-raft", file));
  if (example === "variants/raft_queue.py") return mergeQueueRaft(read("raft.py"), read(example));
  return read(example)
    .replace("The small Raft in Go, in Python's idiom.", "A Raft in Go, in the lock style.")
    .replace(/^\/\/\n\/\/ From onTimeout on, .*\n/m, "");
}

export function skeletonOf(example: Example, source: string = standaloneSource(example)): string {
  const syntax = SYNTAXES[example];
  const translate = (name: string) => {
    const translated = syntax.names[name] ?? syntax.spell(name);
    if (new RegExp(`\\b${translated}\\b`).test(source)) return translated;
    throw new Error(`${example} lacks the name ${translated}, which its skeleton mentions`);
  };
  const comment = (text: string) =>
    wrapLine(text.replace(/(?<=`)\w+(?=`)/g, translate), WIDTH, "").map(
      (line) => `${syntax.comment} ${line}`,
    );

  // Go rejects an unused import, and only a rule uses this one.
  const lines = source.split("\n").filter((line) => line !== '\t"sort"');
  for (const [name, gap] of Object.entries(GAPS)) {
    const header = lines.findIndex((line) => line.startsWith(syntax.header(translate(name))));
    if (header < 0) throw new Error(`${example} lacks the method ${translate(name)}`);
    const todo = (["elections", "replication"] as const).flatMap((stage) =>
      gap[stage] === undefined ? [] : comment(`TODO(${stage}): ${gap[stage]}`),
    );
    const caution = syntax.cautions?.[name];
    if (caution !== undefined) todo.push(...comment(caution));
    const body = bodyAfter(lines, header, syntax.indent);
    const placeholder = syntax.placeholders[gap.returns ?? "none"] ?? [];
    const kept = name === "onMessage" ? aroundDispatch(body, todo) : todo.concat(placeholder);
    if (name === "onTimeout")
      kept.unshift(
        `${syntax.comment} Keeps the timer running. A later reset replaces this one.`,
        syntax.rearm,
      );
    lines.splice(header + 1, body.length, ...kept.map((line) => (syntax.indent + line).trimEnd()));
  }
  return [...INTRODUCTION.flatMap((text) => [...comment(text), ""]), ...lines].join("\n");
}

/** Returns the lines of a method's body, without their indentation. */
function bodyAfter(lines: readonly string[], header: number, indent: string): string[] {
  const rest = lines.slice(header + 1);
  const body = rest.slice(
    0,
    rest.findIndex((line) => line !== "" && !line.startsWith(indent)),
  );
  while (body.at(-1) === "") body.pop();
  return body.map((line) => line.slice(indent.length));
}

/** Replaces the checks of a message's term, which lie between the first `if` and the selection of a handler. */
function aroundDispatch(body: readonly string[], todo: readonly string[]): string[] {
  const from = body.findIndex((line) => line.startsWith("if "));
  const to = body.findIndex((line) => /^(switch|elif isinstance)\b/.test(line));
  if (from < 0 || to < from)
    throw new Error("onMessage does not check the term and then select a handler");
  const [first = "", ...rest] = body.slice(to);
  return [...body.slice(0, from), ...todo, first.replace("elif", "if"), ...rest];
}
