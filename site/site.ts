/**
 * `site`, run by `npm run site`: builds the site into a folder; with --serve, also serves it and rebuilds it when a
 * source changes. Exit status: 0, done; 1, typedoc failed; 2, invalid arguments.
 */

import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import process from "node:process";
import { runCommand, runIfMain, type Values, wholeNumber } from "../src/tools/cli/command-line.ts";
import { openFolder } from "../src/tools/cli/run-options.ts";
import type { Terminal } from "../src/tools/cli/terminal.ts";
import { ROOT } from "../src/tools/root.ts";
import { buildApi } from "./api/build.ts";
import { buildSite } from "./build/build.ts";
import { publishSite } from "./build/publish.ts";
import { serveSite } from "./build/server.ts";

const HELP = `usage: npm run site -- [--out FOLDER] [--no-api] [--serve [--port N]]

Builds the site into one folder, which you can open from disk or host on any
static server.

  --out     the output folder (default site/dist); your own files in it are
            never overwritten
  --no-api  skip the API reference, which takes most of the build time
  --serve   serve the site until Ctrl-C, and rebuild all but the API reference
            when a source changes
  --port    the port to listen on (default: any free port)
  --help    print this text
`;

export type Output = Pick<Terminal, "out" | "err" | "interrupted">;

const options = { "no-api": "boolean", serve: "boolean", out: "string", port: "string" } as const;

/** Runs the command and returns its exit status. */
export function site(args: readonly string[], output: Output): Promise<number> {
  return runCommand({ name: "site", help: HELP, options }, args, output, (values) =>
    build(values, output),
  );
}

async function build(request: Values<typeof options>, output: Output): Promise<number> {
  const port = wholeNumber("--port", request.port ?? "0", 0, 65_535);
  const folder = openFolder(request.out ?? "site/dist");
  if (request.serve) output.out("Building the site before serving it...\n");
  const begun = performance.now();
  const built = await mkdtemp(join(tmpdir(), "goroutine-kit-site-"));
  try {
    const pages = await buildSite(ROOT, built);
    if (!request["no-api"] && !(await buildApi(ROOT, built))) {
      output.err(
        "site: typedoc could not write the documentation of the API; --no-api leaves it out\n",
      );
      return 1;
    }
    publishSite(built, folder, (message) => output.err(`site: ${message}\n`));
    const seconds = ((performance.now() - begun) / 1000).toFixed(1);
    const here = relative(process.cwd(), folder);
    output.out(`${pages.length} pages in ${here}, built in ${seconds} s\n`);
  } finally {
    await rm(built, { recursive: true, force: true });
  }
  if (request.serve) await serveSite(ROOT, folder, port, output);
  return 0;
}

await runIfMain(import.meta, site);
