// `npm run check`, to run before a commit: `npm test`, the static checks, and those of the generated API files.
// `npm run check -- FOLDER` checks that folder, among all the others.

import { existsSync } from "node:fs";
import { readArguments, UsageError } from "../src/tools/cli/command-line.ts";
import { runStages, select } from "./stages.ts";

const help = "usage: npm run check -- [FOLDER ...]\n";
await readArguments({ name: "check", help, options: {}, positionals: true }, (_, paths) => {
  const unknown = paths.filter((path) => !existsSync(path));
  if (unknown.length > 0) throw new UsageError(`no such file or folder: ${unknown.join(", ")}`);
});
await runStages(select(["static", "api", "api-page", "tests", "conformance"]));
