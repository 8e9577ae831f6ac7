/**
 * `site`, run by `npm run site`: builds the site into a folder; with --serve, also serves it and rebuilds it when a
 * source changes. Exit status: 0, done; 1, typedoc failed; 2, invalid arguments.
 */

import { relative, resolve } from "node:path";
import process from "node:process";
import { pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import { type Terminal, terminalOf } from "../src/cli/terminal.ts";
import { ROOT } from "../src/tools/root.ts";
import { buildApi } from "./api/build.ts";
import { buildSite } from "./build/build.ts";
import { serveSite } from "./build/server.ts";

const HELP = `usage: npm run site -- [--out FOLDER] [--no-api] [--serve [--port N]]

Builds the pages of goroutine-kit into one folder, which works from any static server and from a file.

  --out     the folder, "site/dist" by default
  --no-api  leaves out the documentation of the API, which takes longer than all the rest
  --serve   shows the pages until Ctrl-C, and builds them anew, but for the API, when a source changes
  --port    the port to show them at; any free one by default
  --help    this text
`;

export type Output = Pick<Terminal, "out" | "err" | "interrupted">;

/** Runs the command and returns its exit status. */
export async function site(args: readonly string[], output: Output): Promise<number> {
  const request = readArguments(args);
  if (typeof request === "string") {
    output.err(`site: ${request}\n\n${HELP}`);
    return 2;
  }
  if (request.help) {
    output.out(HELP);
    return 0;
  }
  const begun = performance.now();
  const pages = await buildSite(ROOT, request.folder);
  if (!request["no-api"] && !(await buildApi(ROOT, request.folder))) {
    output.err(
      "site: typedoc could not write the documentation of the API; --no-api leaves it out\n",
    );
    return 1;
  }
  const seconds = ((performance.now() - begun) / 1000).toFixed(1);
  const here = relative(process.cwd(), request.folder);
  output.out(`${pages.length} pages in ${here}, built in ${seconds} s\n`);
  if (request.serve) await serveSite(ROOT, request.folder, request.port, output);
  return 0;
}

function readArguments(args: readonly string[]) {
  try {
    const { values } = parseArgs({
      args: [...args],
      options: {
        help: { type: "boolean", default: false },
        "no-api": { type: "boolean", default: false },
        serve: { type: "boolean", default: false },
        out: { type: "string", default: "site/dist" },
        port: { type: "string", default: "0" },
      },
    });
    const port = Number(values.port);
    if (!Number.isInteger(port) || port < 0 || port > 65_535)
      return `--port is ${values.port}, but has to be a number from 0 to 65535`;
    return { ...values, port, folder: resolve(values.out) };
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    return error.message;
  }
}

const program = process.argv[1];
if (program !== undefined && import.meta.url === pathToFileURL(program).href) {
  process.exitCode = await site(process.argv.slice(2), terminalOf(process));
}
