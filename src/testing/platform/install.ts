/**
 * Replaces the platform's timers, clocks and I/O functions with the wrappers of wrappers.ts, and restores the originals
 * afterwards.
 *
 * Invariants:
 * - Globals and the exports of the timer modules are restored at once.
 * - So are named imports, rare clocks and the detection of real I/O, unless `simulate` is called in
 *   a long loop. Replacing those costs as much as ten short runs, so in such a loop they stay until
 *   the next iteration of the event loop. Between runs, they only call their originals.
 * - Installations may overlap: the first installs, and the last restores.
 * - Nothing is replaced in a browser. Its event loop keeps running during a run, so the page's timers would be caught
 *   too.
 */

import { attempt, syncImports } from "../../runtime/platform/host.ts";
import { macrotask } from "../../runtime/platform/tasks.ts";
import { originals } from "../../runtime/time/clock.ts";
import { node, timerPromises, timers, watchResources } from "./host.ts";
import {
  type Fn,
  formatNow,
  platformOfCaller,
  rareTargets,
  realWorkDetectors,
  targets,
  timeOrigin,
  type Virtual,
  type Virtuals,
  wrapperFor,
} from "./wrappers.ts";

type Undo = () => void;

/** The number of installations in one iteration of the event loop that make a long loop. */
const LONG_LOOP = 16;

let installations = 0;
let undoTargets: Undo[] = [];
/** For each replaced property, a function that removes what the program has put in its place. */
let repairs: Undo[] = [];
let repairsOfRest: Undo[] = [];
let installationsInIteration = 0;
let undoRest: Undo[] | null = null;

/** Installs the wrappers, except on frozen objects. Returns a function that restores the originals. */
export function installWrappers(): Undo {
  if (node === undefined) return () => {};
  if (installations === 0) install();
  installations++;
  return () => {
    if (--installations > 0) return;
    for (const each of undoTargets.reverse()) each();
    if (installationsInIteration < LONG_LOOP) restoreRest();
  };
}

function install(): void {
  // First, since it loads modules, which may save the timer functions.
  const isFirst = undoRest === null;
  undoRest ??= installRest();
  // Fake timers replace these as a whole.
  repairs = ["performance", "Intl", "Temporal"].map((name) => keep(globalThis, name));
  undoTargets = replaceAll(targets(), repairs);
  const real = performance.timeOrigin;
  undoTargets.push(redefine(performance, "timeOrigin", { get: () => timeOrigin() ?? real }));
  if (isFirst) syncImports();
  if (installationsInIteration++ === 0) macrotask(endIteration);
}

/** Installs the wrappers that may stay between the calls of a long loop. */
function installRest(): Undo[] {
  repairsOfRest = [];
  return [
    ...replaceAll([...realWorkDetectors(), ...rareTargets()], repairsOfRest),
    wrapDateFormat(),
    watchResources((...made) => platformOfCaller()?.jobs.created(...made)),
  ];
}

/** The `format` of a DateTimeFormat is a getter, which returns a bound function. */
function wrapDateFormat(): Undo {
  const formats = globalThis.Intl?.DateTimeFormat.prototype ?? {};
  const real = Object.getOwnPropertyDescriptor(formats, "format");
  if (real?.get === undefined) return () => {};
  return redefine(formats, "format", {
    get(this: object) {
      return wrapperFor(real.get?.call(this), formatNow);
    },
  });
}

/** Removes the fake timers and mocks that were installed over the wrappers. */
export function removeFakes(): void {
  for (const each of [...repairs, ...repairsOfRest]) each();
}

function endIteration(): void {
  installationsInIteration = 0;
  if (installations === 0) restoreRest();
}

/** The exports of the timer modules at import. */
const imported = [timers, timerPromises].flatMap((on = {}) =>
  Object.entries(on).map(([name, value]) => ({ on, name, value })),
);

function restoreRest(): void {
  if (undoRest === null) return;
  for (const each of undoRest) each();
  undoRest = null;
  // Named imports must not get a test's fake timers, since removing those would not restore the imports.
  const faked = imported.filter(({ on, name, value }) => Reflect.get(on, name) !== value);
  const undo = faked.map(({ on, name, value }) => replace(on, name, value));
  syncImports();
  for (const each of undo) each();
}

function replaceAll(all: readonly [object | undefined, Virtuals][], repairs: Undo[]): Undo[] {
  const undo: Undo[] = [];
  for (const [on = {}, virtuals] of all) {
    for (const name in virtuals) {
      const original = Reflect.get(on, name);
      const virtual = virtuals[name] as Virtual;
      if (typeof original !== "function") continue;
      if (name === "nextTick") undo.push(pinNextTick(on, original, virtual));
      else undo.push(replace(on, name, wrapperFor(original, virtual)));
      repairs.push(keep(on, name));
    }
  }
  return undo;
}

/** Returns a function that gives a property its present value again. */
function keep(on: object, name: string): Undo {
  const value: unknown = Reflect.get(on, name);
  return () => {
    if (Reflect.get(on, name) !== value) Reflect.set(on, name, value);
  };
}

/** Sets a property. It is not restored if somebody else has replaced it meanwhile. */
function replace(on: object, name: string, value: unknown): Undo {
  const before: unknown = Reflect.get(on, name);
  // With --frozen-intrinsics, some properties have a setter that throws.
  const undo =
    Object.hasOwn(on, name) && attempt(() => Reflect.set(on, name, value))
      ? () => Reflect.set(on, name, before)
      : redefine(on, name, { value, writable: true });
  return () => {
    if (Reflect.get(on, name) === value) undo();
  };
}

function redefine(on: object, name: string, next: PropertyDescriptor): Undo {
  const before = Object.getOwnPropertyDescriptor(on, name);
  Reflect.defineProperty(on, name, { configurable: true, ...next });
  return () => {
    if (before === undefined) Reflect.deleteProperty(on, name);
    else Reflect.defineProperty(on, name, before);
  };
}

/**
 * Replaces `nextTick`, whatever is assigned to it meanwhile, and restores it to the last value assigned. Vitest assigns
 * it for each report, and again a tick later.
 */
function pinNextTick(on: object, original: Fn, virtual: Virtual): Undo {
  let assigned = original;
  const undo = redefine(on, "nextTick", {
    get: () => wrapperFor(assigned, virtual),
    set: (next: Fn) => {
      assigned = (originals.get(next) as Fn | undefined) ?? next;
    },
  });
  return () => {
    undo();
    Reflect.set(on, "nextTick", assigned);
  };
}
