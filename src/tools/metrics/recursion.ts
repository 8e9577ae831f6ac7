/**
 * Detects recursive functions, including cycles of calls, by name.
 *
 * `f()` calls the innermost visible function named `f`. `this.f()` calls the method `f` of the enclosing class, as do
 * `self.f()` in Python, `s.f()` on Go's receiver `s`, and `Class.f()` with the class's own name. Calls through
 * variables, other objects and other files are ignored. The calls of an anonymous function count for the nearest
 * named function around it.
 */

import type { Method } from "./language.ts";

/** A call `receiver.name()` or `name()`. */
export interface Call {
  readonly name: string;
  readonly receiver: string | undefined;
}

/** The data of a function that the search needs. */
export interface Caller {
  readonly name: string | undefined;
  readonly method: Method | undefined;
  /** The function around it. */
  readonly enclosing: Caller | undefined;
  readonly calls: readonly Call[];
}

/** The functions that call themselves, directly or through others. */
export function recursiveAmong<F extends Caller>(functions: readonly F[]): F[] {
  const callees = new Map<Caller, Set<Caller>>(functions.map((caller) => [caller, new Set()]));
  for (const writer of functions) {
    const caller = outwardFrom(writer).find(({ name }) => name !== undefined);
    if (caller === undefined) continue;
    for (const call of writer.calls) {
      const callee = resolve(call, writer, functions);
      if (callee !== undefined) callees.get(caller)?.add(callee);
    }
  }
  return functions.filter((start) => leadsBack(start, callees));
}

/** Returns a function and those around it, innermost first. */
export function outwardFrom(inner: Caller | undefined): Caller[] {
  return inner === undefined ? [] : [inner, ...outwardFrom(inner.enclosing)];
}

function resolve(call: Call, writer: Caller, all: readonly Caller[]): Caller | undefined {
  if (call.receiver === undefined) return innermostNamed(call.name, writer, all);
  for (const { method } of outwardFrom(writer)) {
    const className = method?.className;
    if (className === undefined) continue;
    if (call.receiver !== method?.self && call.receiver !== className) continue;
    return all.find((other) => other.method?.className === className && other.name === call.name);
  }
  return undefined;
}

function innermostNamed(name: string, writer: Caller, all: readonly Caller[]): Caller | undefined {
  for (let scope: Caller | undefined = writer; ; scope = scope.enclosing) {
    const found = all.find(
      (other) => other.name === name && other.method === undefined && other.enclosing === scope,
    );
    if (found !== undefined || scope === undefined) return found;
  }
}

function leadsBack(start: Caller, callees: ReadonlyMap<Caller, ReadonlySet<Caller>>): boolean {
  const reached = new Set(callees.get(start));
  // The loop also visits the functions that it adds.
  for (const caller of reached) for (const callee of callees.get(caller) ?? []) reached.add(callee);
  return reached.has(start);
}
