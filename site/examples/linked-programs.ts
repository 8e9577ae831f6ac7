/** The pages of programs that a guide links to, and that belong to no example. */

import { basename, join } from "node:path";
import { readText } from "../../src/tools/root.ts";
import { sourceColumns } from "../layout/columns.ts";
import type { Page } from "../layout/layout.ts";

/** `file` is the page within the site, and `path` the program in the repository. */
export const LINKED_PROGRAMS = [
  {
    file: "examples/nats-work-queue.html",
    path: "examples/nats/work-queue.go",
    title: "A Go worker for a NATS queue",
  },
] as const;

export function linkedProgramPages(root: string): Page[] {
  return LINKED_PROGRAMS.map(({ file, path, title }) => ({
    file,
    title,
    description: `The source of ${path}.`,
    kind: "source",
    body: `<h1>${title}</h1>
${sourceColumns([{ kind: "shared", title: basename(path), path, source: readText(join(root, path)) }])}`,
  }));
}
