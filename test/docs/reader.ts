// The shell of a reader of the manual.

import { basename, delimiter } from "node:path";
import { spawnSync } from "cross-spawn";
import type { Ended } from "./programs.ts";

/** Runs a command as a reader would: without the tools and the settings that npm gives to this repository's scripts. */
export function runAsReader([program = "", ...args]: readonly string[], cwd: string): Ended {
  const own = Object.entries(process.env).filter(
    ([name]) => !/^(path|node_path|npm_config_local_prefix)$/i.test(name),
  );
  const folders = (process.env["PATH"] ?? "").split(delimiter);
  const env = {
    ...Object.fromEntries(own),
    PATH: folders.filter((folder) => basename(folder) !== ".bin").join(delimiter),
    npm_config_prefer_offline: "true",
    npm_config_audit: "false",
    npm_config_update_notifier: "false",
    // Warnings about the settings of npm would mix with the output of a step.
    npm_config_loglevel: "error",
  };
  const options = { cwd, env, encoding: "utf8", timeout: 120_000 } as const;
  const { status, stdout, stderr } = spawnSync(program, args, options);
  return { status: status ?? -1, stdout, stderr };
}
