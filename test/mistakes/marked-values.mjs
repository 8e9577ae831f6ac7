// Passes a marked string and an object with a marked key to every public function, class and method, in each of the first
// three places. Prints the distinct errors and warnings that contain a mark, and the number of calls, as JSON.

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import * as kit from "goroutine-kit";

// The program runs in the folder of the compiled sources.
const { forgetWarnings } = await import(pathToFileURL("src/runtime/errors/warnings.js").href);
const MARK = "alice@example.org";
const { exports } = JSON.parse(readFileSync("package.json", "utf8"));
const entries = Object.keys(exports).filter((path) => !path.endsWith(".json"));
const modules = await Promise.all(entries.map((path) => import(`goroutine-kit${path.slice(1)}`)));
const publicNames = new Set(readFileSync(process.env.NAMES_FILE, "utf8").split(/\s+/));
const folder = mkdtempSync(join(tmpdir(), "goroutine-kit-marked-"));
process.chdir(folder);

const leaks = new Set();
let calls = 0;
function note(message) {
  if (String(message?.message ?? message).includes(MARK)) leaks.add(message.message ?? message);
}
process.emitWarning = note;
Error.stackTraceLimit = 0;

process.on("uncaughtException", note).on("unhandledRejection", note);
const {
  setImmediate,
  process: { exit },
} = globalThis;

/** Right arguments for the places around the marked one, which get a call past its other checks. */
const FILLERS = [() => () => {}, kit.background, () => kit.chan(1), () => 1, () => [], () => ({})];
const pairs = FILLERS.flatMap((one) => FILLERS.map((other) => [one, other]));
const lists = [() => MARK, () => ({ [MARK]: 1 }), () => [MARK]].flatMap((marked) => [
  [marked],
  ...FILLERS.flatMap((filler) => [
    [marked, filler],
    [filler, marked],
  ]),
  ...pairs.map((pair) => [...pair, marked]),
  [marked, FILLERS[0], () => ({ limit: 1 })],
]);

async function tryAll(call) {
  for (const list of lists) {
    calls++;
    forgetWarnings();
    try {
      const result = call(list.map((make) => make()));
      if (result instanceof Promise) result.catch(note);
      else result?.[Symbol.dispose]?.();
    } catch (error) {
      note(error);
    }
  }
  await new Promise(setImmediate);
}

/** Returns a function that makes an instance, if simple arguments are enough for that. */
function makerOf(type) {
  return [[], [1], [1, 1], [new kit.Mutex()]]
    .map((args) => () => new type(...args))
    .find((make) => {
      try {
        return make();
      } catch {
        return false;
      }
    });
}

async function tryMethods(make) {
  for (
    let at = Object.getPrototypeOf(make());
    at !== Object.prototype;
    at = Object.getPrototypeOf(at)
  )
    for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(at)))
      if (typeof value === "function" && publicNames.has(name) && !name.endsWith("Sync"))
        await tryAll((args) => make()[name](...args));
}

const namespaces = modules
  .flatMap(Object.values)
  .filter((value) => value?.[Symbol.toStringTag] === "Module");
const functions = new Set(
  [...modules, ...namespaces].flatMap(Object.values).filter((value) => typeof value === "function"),
);
for (const fn of functions) {
  // An error's message is its argument.
  if (fn.prototype instanceof Error) continue;
  if (!String(fn).startsWith("class")) {
    // Given a function, `main` ends the process.
    await tryAll((args) =>
      fn.name.startsWith("main") && typeof args[0] === "function" ? null : fn(...args),
    );
    continue;
  }
  await tryAll((args) => new fn(...args));
  const make = makerOf(fn);
  // A cluster without a simulation would elect leaders for ever.
  if (make !== undefined && fn.name !== "Cluster") await tryMethods(make);
}
await tryMethods(() => kit.chan(1));

process.chdir(tmpdir());
rmSync(folder, { recursive: true });
// Some functions have printed a report or a trace, so the result gets a line of its own.
process.stdout.write(`\n${JSON.stringify({ calls, leaks: [...leaks] })}`, () => exit(0));
