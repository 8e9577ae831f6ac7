/**
 * The linearizability checker. A history is linearizable if each operation can take effect at one instant between its
 * request and its answer, such that a register that performs the operations one by one in this order gives the same
 * answers (Herlihy and Wing, 1990).
 *
 * If each value was written only once, the answers determine the order; see write-order.ts. Otherwise the checker
 * searches for an order by just-in-time linearization (Lowe, "Testing for linearizability", 2017). It goes through
 * the events in order and keeps every possible state of the register: its value, and which of the pending operations
 * have taken effect. An operation takes effect only when its answer requires it, together with the operations that
 * must precede it.
 *
 * Invariants:
 * - Registers are independent, so each one is checked separately.
 * - An operation without an answer can take effect at any time after its request, or never. If two states differ only
 *   in which of these have taken effect, and one has a subset of the other's, it alone is kept: everything that is
 *   possible from the other is possible from it. So unanswered operations add little to the search.
 * - An operation that does not change the register takes effect as soon as its answer is right, since waiting has no
 *   advantage.
 */

import { hasMethod, requireThat } from "../../runtime/errors/argument-kinds.ts";
import { type Call, describeOperation, type Operation } from "./history.ts";
import { checkByValues } from "./write-order.ts";

/** The history of a register is not linearizable. */
export class LinearizabilityError extends Error {
  override readonly name = "LinearizabilityError";
  /** The name of the register. */
  readonly key: string;

  constructor(key: string, operations: readonly Operation[]) {
    const lines = operations.map((operation) => `  ${describeOperation(operation)}`);
    super(`the history of register ${key} is not linearizable:\n${lines.join("\n")}`);
    this.key = key;
  }
}

/**
 * Checks the history of each register.
 *
 * @throws {LinearizabilityError} for the first register whose history is not linearizable.
 */
export function checkLinearizability(operations: readonly Operation[]): void {
  requireThat(
    hasMethod(operations, Symbol.iterator),
    "checkLinearizability: operations",
    "an array",
    operations,
    "pass history.operations()",
  );
  for (const [key, same] of Map.groupBy(operations, ({ call }) => call.key)) {
    const result = checkByValues(same);
    if (result === "unclear" ? !hasOrder(same) : !result) throw new LinearizabilityError(key, same);
  }
}

function hasOrder(operations: readonly Operation[]): boolean {
  const search = new Search();
  return eventsOf(operations).every(({ operation, isCall }) =>
    isCall ? search.called(operation) : search.answered(operation),
  );
}

interface Event {
  readonly at: number;
  readonly isCall: boolean;
  readonly operation: Operation;
}

/** Returns the requests and answers in order. Events with the same number count as concurrent. */
function eventsOf(operations: readonly Operation[]): readonly Event[] {
  const events: Event[] = [];
  for (const operation of operations) {
    events.push({ at: operation.calledAt, isCall: true, operation });
    if (operation.answer !== undefined)
      events.push({ at: operation.answeredAt, isCall: false, operation });
  }
  return events.sort(
    (one, other) => one.at - other.at || Number(other.isCall) - Number(one.isCall),
  );
}

type Value = string | null;

/** A possible state of the register, with a bit for each pending operation that has taken effect. */
interface State {
  readonly value: Value;
  /** The bits of operations that get an answer later. */
  readonly done: bigint;
  /** The bits of operations that never get an answer. */
  readonly used: bigint;
}

class Search {
  #states: readonly State[] = [{ value: null, done: 0n, used: 0n }];
  /** The pending operations that get an answer later, and those that never do, with their bits. */
  readonly #open: Map<Operation, bigint> = new Map();
  readonly #unanswered: Map<Operation, bigint> = new Map();
  readonly #freeBits: bigint[] = [];

  /** Processes a request, which no state can contradict. */
  called(operation: Operation): true {
    if (operation.answer === undefined) {
      this.#unanswered.set(operation, 1n << BigInt(this.#unanswered.size));
      return true;
    }
    const bit = this.#freeBits.pop() ?? 1n << BigInt(this.#open.size);
    this.#open.set(operation, bit);
    if (!changesNothing(operation)) return true;
    this.#states = this.#states.map((state) =>
      valueAfter(state.value, operation) === undefined
        ? state
        : { ...state, done: state.done | bit },
    );
    return true;
  }

  /** Processes an answer. Returns false if it is not possible in any state. */
  answered(operation: Operation): boolean {
    const bit = this.#open.get(operation) as bigint;
    const next = new States();
    const seen = new States();
    const early: State[] = [];
    const sort = (state: State) => {
      if ((state.done & bit) !== 0n) next.add({ ...state, done: state.done & ~bit });
      else if (seen.add(state)) early.push(state);
    };
    this.#states.forEach(sort);
    // The loop also visits the states that `sort` adds to `early`.
    for (const state of early) for (const grown of this.#after(state)) sort(grown);
    this.#open.delete(operation);
    this.#freeBits.push(bit);
    this.#states = next.all();
    return this.#states.length > 0;
  }

  /** Returns the states after one more operation that changes the register. */
  *#after(state: State): Generator<State, void, undefined> {
    const { value, done, used } = state;
    for (const [operation, bit] of this.#open) {
      if ((done & bit) !== 0n || changesNothing(operation)) continue;
      const next = valueAfter(value, operation);
      if (next !== undefined) yield this.#withReads({ value: next, done: done | bit, used });
    }
    if (this.#unanswered.size === 0) return;
    const isWanted = this.#wanted(state);
    for (const [operation, bit] of this.#unanswered) {
      const next = (used & bit) === 0n ? valueAfter(value, operation) : undefined;
      if (next !== undefined && next !== value && isWanted(next))
        yield this.#withReads({ value: next, done, used: used | bit });
    }
  }

  /**
   * Returns a function that reports whether a pending operation needs the given value. An unanswered operation takes
   * effect only if its value is needed; otherwise it may as well take effect later, or never.
   */
  #wanted({ done, used }: State): (value: Value) => boolean {
    const needed = new Set<Value>();
    const refused: Value[] = [];
    for (const [{ call, answer }, bit] of this.#open) {
      if ((done & bit) !== 0n) continue;
      if (call.kind === "get") needed.add(answer as Value);
      else if (call.kind === "swap" && answer === true) needed.add(call.expected);
      else if (call.kind === "swap") refused.push(call.expected);
    }
    for (const [{ call }, bit] of this.#unanswered)
      if ((used & bit) === 0n && call.kind === "swap") needed.add(call.expected);
    return (value) => needed.has(value) || refused.some((expected) => expected !== value);
  }

  /** Lets all operations take effect that do not change the register and whose answers are right in this state. */
  #withReads({ value, done, used }: State): State {
    let grown = done;
    for (const [operation, bit] of this.#open)
      if (changesNothing(operation) && valueAfter(value, operation) !== undefined) grown |= bit;
    return { value, done: grown, used };
  }
}

/** A set of states without redundant ones: those from which nothing is possible that is not possible from another. */
class States {
  readonly #byRest: Map<string, State[]> = new Map();

  /** Adds a state and removes those that it makes redundant. Returns false if the new state is redundant itself. */
  add(state: State): boolean {
    const rest = `${state.done} ${JSON.stringify(state.value)}`;
    const same = this.#byRest.get(rest);
    if (same === undefined) {
      this.#byRest.set(rest, [state]);
      return true;
    }
    if (same.some(({ used }) => (used & state.used) === used)) return false;
    const others = same.filter(({ used }) => (used & state.used) !== state.used);
    this.#byRest.set(rest, [...others, state]);
    return true;
  }

  all(): readonly State[] {
    return [...this.#byRest.values()].flat();
  }
}

/** Reports whether the operation leaves the register unchanged, according to its answer. */
function changesNothing({ call, answer }: Operation): boolean {
  return call.kind === "get" || answer === false;
}

/** Returns the value after the operation, or undefined if its answer would have been different. */
function valueAfter(value: Value, { call, answer }: Operation): Value | undefined {
  const [next, expected] = effectOf(value, call);
  return answer === undefined || answer === expected ? next : undefined;
}

function effectOf(value: Value, call: Call): [next: Value, answer: Value | boolean] {
  switch (call.kind) {
    case "get":
      return [value, value];
    case "set":
      return [call.value, true];
    case "swap":
      return value === call.expected ? [call.value, true] : [value, false];
  }
}
