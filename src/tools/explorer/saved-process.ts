/** Undoes what a run has changed in the process, so that the next one starts as a new process would. */

import type { EventEmitter } from "node:events";
import process from "node:process";
import { runInNewContext } from "node:vm";
import { tracing } from "../../runtime/diagnostics/trace.ts";
import { observed } from "../../runtime/scheduler/observer.ts";
import { mainActivity } from "../../threading/identity.ts";

/** Returns whether it has restored everything. */
type Restore = () => boolean;

/** Saves the globals, the built-ins of JavaScript, the environment and the process's listeners. */
export function saveProcess(): Restore {
  const names = runInNewContext("Object.getOwnPropertyNames(globalThis)") as string[];
  const builtIns = names.map((name) => Reflect.get(globalThis, name));
  const owners = [process, process.env, ...builtIns, ...builtIns.map((each) => each?.prototype)];
  const objects = owners.filter((each) => Object(each) === each);
  const restores = [saveLibrary(), saveListeners(process), ...objects.map(saveProperties)];
  const folder = process.cwd();
  return () => {
    process.chdir(folder);
    performance.clearMarks();
    performance.clearMeasures();
    return restores.map((restore) => restore()).every(Boolean);
  };
}

/**
 * The library keeps its state with `perWorld` or `perProcess`, apart from the record of the main
 * thread. Tracing and observers cannot be turned off from here.
 */
function saveLibrary(): Restore {
  const [wasTracing, watch] = [tracing(), observed.watch];
  return () => {
    process.exitCode = undefined;
    mainActivity.ended = false;
    return tracing() === wasTracing && observed.watch === watch;
  };
}

function saveListeners(events: EventEmitter): Restore {
  const old = new Set(events.eventNames().flatMap((name) => events.rawListeners(name)));
  return () => {
    for (const name of events.eventNames())
      for (const each of events.rawListeners(name))
        if (!old.has(each)) events.off(name, each as () => void);
    return true;
  };
}

function saveProperties(owner: object): Restore {
  const describe = (key: PropertyKey) => Reflect.getOwnPropertyDescriptor(owner, key);
  const keys = Reflect.ownKeys(owner);
  const old = keys.map((key) => ({ key, was: describe(key) as PropertyDescriptor }));
  const putBack = ({ key, was }: (typeof old)[number]): boolean => {
    // Reading a value is much faster than getting its descriptor.
    const isSame =
      "value" in was
        ? Object.is(Reflect.get(owner, key), was.value)
        : describe(key)?.get === was.get;
    return isSame || Reflect.defineProperty(owner, key, was);
  };
  // Node's own modules add symbols for good when they are first used, as that of `fetch` does.
  const removeIfNew = (key: string | symbol, at: number): boolean =>
    key === keys[at] ||
    keys.includes(key) ||
    Reflect.deleteProperty(owner, key) ||
    typeof key === "symbol";
  const wasExtensible = Object.isExtensible(owner);
  return () =>
    Object.isExtensible(owner) === wasExtensible &&
    old.every(putBack) &&
    Reflect.ownKeys(owner).every(removeIfNew);
}
