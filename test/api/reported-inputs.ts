// Finds arguments and options in the API reports, so that a table of them can prove that it is complete.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { namesIn } from "../repository/sources.ts";

const folder = join(import.meta.dirname, "report");

/**
 * Returns the name of each function, method, constructor and property whose declaration matches `pattern`, such as `sleep`,
 * `Timer.reset`, `KvClient` and `KvClientOptions.timeoutMs`. The names of `threading` begin with `py.`, and those of `gen` with
 * `gen.`. Errors and internal members are left out.
 */
export function declarationsWith(pattern: RegExp): string[] {
  const names = new Set<string>();
  for (const file of namesIn(folder)) {
    const prefix = { "threading.api.md": "py.", "gen.api.md": "gen." }[file] ?? "";
    const text = readFileSync(join(folder, file), "utf8").replace(/\/\/ @internal.*\r?\n.*/g, "");
    let owner = "";
    for (const line of text.split("\n")) {
      owner =
        /^(?:export )?(?:abstract )?(?:class|interface|type|function|const) (\w+)/.exec(
          line,
        )?.[1] ?? owner;
      const member =
        /^ +(?:(?:abstract|static|readonly|protected|get|set) )*(?!constructor)(\w+)/.exec(
          line,
        )?.[1];
      if (pattern.test(line) && !line.includes("//") && !owner.endsWith("Error"))
        names.add(prefix + owner.replace(/_\d$/, "") + (member === undefined ? "" : `.${member}`));
    }
  }
  return [...names];
}
