/** The development server of the site: serves the built folder and rebuilds it when a source changes. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { watch } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import type { Terminal } from "../../src/tools/cli/terminal.ts";
import { serveFolder } from "./static-server.ts";

/** Serves until the command is interrupted. */
export async function serveSite(
  root: string,
  folder: string,
  port: number,
  { out, err, interrupted }: Pick<Terminal, "out" | "err" | "interrupted">,
): Promise<void> {
  const server = await serveFolder(folder, { port });
  out(`${server.url} (Ctrl-C ends it)\n`);
  const watchers = ["site", "bench/report", "examples", "src", "docs"].map((name) =>
    watch(join(root, name), { recursive: true }, (_, file) => {
      if (file !== null && !join(root, name, file).startsWith(folder)) rebuild();
    }),
  );
  let pending: NodeJS.Timeout | undefined;
  // In a new process, since this one has loaded the old sources.
  const rebuild = () => {
    clearTimeout(pending);
    pending = setTimeout(() => {
      const command = [join(root, "site", "site.ts"), "--no-api", "--out", folder];
      spawn(process.execPath, ["--import", "tsx", ...command], { cwd: root, stdio: "inherit" }).on(
        "error",
        (error) => err(`${error.message}\n`),
      );
    }, 200);
  };
  if (!interrupted.aborted) await once(interrupted, "abort");
  clearTimeout(pending);
  for (const watcher of watchers) watcher.close();
  server.stop();
}
