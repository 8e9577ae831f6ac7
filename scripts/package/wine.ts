// Node for Windows, under Wine. It runs the package's branches for Windows, though not on Windows' own kernel.

import { join } from "node:path";
import { type Command, findPrograms } from "../command.ts";
import { attempt, type Target } from "./attempts.ts";
import { asCommand, asCommonJs, asModules, asStore } from "./programs.ts";

/** Node cannot write to a pipe of Unix under Wine, so the output goes through a file. */
const THROUGH_FILE = '"$@" > wine.log 2>&1; status=$?; cat wine.log; exit $status';

export const wine: Target = {
  name: "wine",
  isSlow: true,
  async *run({ folder }) {
    const [program] = findPrograms("WINE_PATH", ["wine64", "wine"]);
    const [windowsNode] = findPrograms("WINDOWS_NODE_PATH", ["node.exe"]);
    if (program === undefined || windowsNode === undefined) {
      const [name, setting] = program ? ["node.exe", "WINDOWS_NODE_PATH"] : ["wine", "WINE_PATH"];
      yield {
        name: "everything",
        passed: null,
        output: `${name} is not on PATH, and ${setting} names no file`,
      };
      return;
    }
    const ownPrefix = process.env["WINEPREFIX"] === undefined;
    const start: Command = [
      "env",
      ...(ownPrefix ? [`WINEPREFIX=${join(folder, "../../wine-prefix")}`] : []),
      "WINEDEBUG=-all",
      "WINEDLLOVERRIDES=mscoree,mshtml=", // no dialogs that offer to download them
      ...["sh", "-c", THROUGH_FILE, "sh", program],
    ];
    const node = [...start, windowsNode];
    const setUp = ownPrefix ? [[...start, "winecfg", "-v", "win10"]] : [];
    const isWindows = [...node, "--eval", 'assert.equal(process.platform, "win32")'];
    const started = await attempt("Node for Windows starts", folder, ...setUp, isWindows);
    yield started;
    if (!started.passed) return;
    yield* asModules(folder, node);
    yield* asCommonJs(folder, node);
    yield* asCommand(folder, [...node, "../node_modules/goroutine-kit/dist/cli/main.js"]);
    yield await asStore(folder, node);
  },
};
