/**
 * The pages of the small Raft in Go and in Python, each with both styles side by side.
 *
 * An example has one Go and one Python program, but the paper compares six small Rafts. These pages show the other two.
 */

import { join } from "node:path";
import { readText } from "../../src/tools/root.ts";
import { sourceColumns } from "../layout/columns.ts";
import { inline, type Page } from "../layout/layout.ts";

const FOLDER = "examples/10-raft";

interface Variant {
  /** The path of the page within the site. */
  readonly file: string;
  readonly name: string;
  /** The path of the program that the example's own page lacks. */
  readonly path: string;
  /** The programs in the channel style and in the lock style, within the example's folder. */
  readonly programs: readonly [channels: string, lock: string];
  readonly lead: string;
}

export const VARIANTS: readonly Variant[] = [
  {
    file: `${FOLDER}-go.html`,
    name: "Go",
    path: `${FOLDER}/variants/raft_mutex.go`,
    programs: ["raft.go", "variants/raft_mutex.go"],
    lead: "The two programs differ from the node’s fields down to `propose`. From `onTimeout` on, they are the same.",
  },
  {
    file: `${FOLDER}-python.html`,
    name: "Python",
    path: `${FOLDER}/variants/raft_queue.py`,
    programs: ["variants/raft_queue.py", "raft.py"],
    lead: "The version with a queue inherits Raft’s rules from the one with a lock, and replaces only how a node waits.",
  },
];

export function variantPages(root: string): Page[] {
  return VARIANTS.map(({ file, name, programs, lead }) => {
    const columns = programs.map((program, i) => ({
      kind: i === 0 ? ("go" as const) : ("threads" as const),
      title: i === 0 ? "Channel style" : "Lock style",
      path: `${FOLDER}/${program}`,
      source: readText(join(root, FOLDER, program)),
    }));
    const title = `The small Raft in ${name}, in both styles`;
    return {
      file,
      title,
      description: lead.replaceAll("`", ""),
      kind: "source",
      body: `<p class="chapter"><a href="index.html">Learn by example</a> · <a href="10-raft.html">Small Raft</a></p>
<h1>${title}</h1>
<p>${inline(lead)}</p>
${sourceColumns(columns)}`,
    };
  });
}
