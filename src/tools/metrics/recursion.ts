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
export interface Caller<Self> {
  readonly name: string | undefined;
  readonly method: Method | undefined;
  /** The function around it. */
  readonly enclosing: Self | undefined;
  readonly calls: readonly Call[];
}

/** The functions that call themselves, directly or through others. */
export function recursiveAmong<F extends Caller<F>>(functions: readonly F[]): Set<F> {
  const callees = new Map<F, Set<F>>(functions.map((caller) => [caller, new Set<F>()]));
  for (const writer of functions) {
    const caller = namedAround(writer);
    if (caller === undefined) continue;
    for (const call of writer.calls) {
      const callee = resolve(call, writer, functions);
      if (callee !== undefined) callees.get(caller)?.add(callee);
    }
  }
  return new Set(functions.filter((start) => leadsBack(start, callees)));
}

function namedAround<F extends Caller<F>>(writer: F): F | undefined {
  let caller: F | undefined = writer;
  while (caller !== undefined && caller.name === undefined) caller = caller.enclosing;
  return caller;
}

function resolve<F extends Caller<F>>(call: Call, writer: F, all: readonly F[]): F | undefined {
  if (call.receiver === undefined) return innermostNamed(call.name, writer, all);
  for (let around: F | undefined = writer; around !== undefined; around = around.enclosing) {
    const className = around.method?.className;
    if (className === undefined) continue;
    if (call.receiver !== around.method?.self && call.receiver !== className) continue;
    return all.find((other) => other.method?.className === className && other.name === call.name);
  }
  return undefined;
}

function innermostNamed<F extends Caller<F>>(
  name: string,
  writer: F,
  all: readonly F[],
): F | undefined {
  for (let scope: F | undefined = writer; ; scope = scope.enclosing) {
    const found = all.find(
      (other) => other.name === name && other.method === undefined && other.enclosing === scope,
    );
    if (found !== undefined || scope === undefined) return found;
  }
}

function leadsBack<F>(start: F, callees: ReadonlyMap<F, ReadonlySet<F>>): boolean {
  const reached = new Set<F>();
  const pending = [start];
  for (let caller = pending.pop(); caller !== undefined; caller = pending.pop()) {
    for (const callee of callees.get(caller) ?? []) {
      if (callee === start) return true;
      if (!reached.has(callee)) {
        reached.add(callee);
        pending.push(callee);
      }
    }
  }
  return false;
}
