/**
 * Replaces the parts of Node that would end the process or outlast a run, and leads them to that
 * run. saved-process.ts puts them back.
 */

import { Console } from "node:console";
import { subscribe } from "node:diagnostics_channel";
import process from "node:process";
import { Readable } from "node:stream";
import { HELPERS } from "../compiler/helpers.ts";
import type { Output } from "./output.ts";
import type { Settings } from "./protocol.ts";
import { realIO } from "./refusals.ts";

/** The functions of the run that the replacements call. */
export interface Handlers {
  /** The object that the program's inserted code calls. */
  readonly helpers: object;
  exit(): never;
  threw(error: unknown, isRejection: boolean): void;
  refuse(reason: string): void;
}

/** Calls `refuse` whenever Node's permission model denies something, from now on. */
export function onDenial(refuse: Handlers["refuse"]): void {
  for (const scope of ["fs", "net", "child", "addon"])
    subscribe(`node:permission-model:${scope}`, (denial) =>
      refuse(realIO((denial as { permission: string }).permission)),
    );
}

export function patchNode({ path, args = [] }: Settings, output: Output, run: Handlers): void {
  const { stdout, stderr } = output;
  // Not an arrow function, since it also stands in for a constructor.
  const refusing = (reason: string) =>
    function () {
      run.refuse(reason);
    };
  const capture = refusing("it captures uncaught errors, with a callback or a domain.");
  define(globalThis, {
    [HELPERS]: run.helpers,
    fetch: refusing(realIO("fetch")),
    WebSocket: refusing(realIO("WebSocket")),
  });
  define(process, {
    argv: [process.execPath, path, ...args],
    execArgv: [],
    stdin: new Readable({ read: refusing(realIO("standard input")) }),
    stdout,
    stderr,
    kill: refusing(realIO("a signal")),
    setUncaughtExceptionCaptureCallback: capture,
    addUncaughtExceptionCaptureCallback: capture,
    exit: (status = process.exitCode) => {
      process.exitCode = status;
      run.exit();
    },
    // Node calls this with each uncaught error and unhandled rejection. True lets it go on.
    _fatalException: (error: unknown, isRejection: boolean) => {
      run.threw(error, isRejection);
      return true;
    },
  });
  Object.assign(console, new Console(stdout, stderr));
  process.on("warning", ({ name, message, code = "" }: NodeJS.ErrnoException) => {
    // Node gives its own warnings once in a process.
    if (!/^(?:Experimental|Deprecation)/.test(name) && !code.startsWith("MODULE_"))
      stderr.write(`${name}: ${message}\n`);
  });
}

function define(owner: object, values: object): void {
  for (const [key, value] of Object.entries(values))
    Reflect.defineProperty(owner, key, { value, writable: true, configurable: true });
}
