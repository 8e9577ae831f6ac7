// Runs generators that wait with `yield*`, so that one test body can serve several kinds of goroutines.

/** A wait, or several, that a generator performs with `yield*`. */
export type Steps<T> = Iterable<unknown, T, unknown>;

/** Waits for a promise in a generator that `drive` runs. */
export function* awaited<T>(promise: Promise<T>): Generator<unknown, T, unknown> {
  return (yield promise) as T;
}

let isInDrive = false;

/** Whether the caller is a generator that `drive` runs. */
export function isDriven(): boolean {
  return isInDrive;
}

function driven<T>(resume: () => T): T {
  const before = isInDrive;
  isInDrive = true;
  try {
    return resume();
  } finally {
    isInDrive = before;
  }
}

/** Runs a generator as an async function: awaits the promises that it yields. */
export async function drive<T>(steps: Generator<unknown, T, unknown>): Promise<T> {
  let step = driven(() => steps.next());
  while (step.done !== true) {
    let value: unknown;
    try {
      value = await step.value;
    } catch (error) {
      step = driven(() => steps.throw(error));
      continue;
    }
    step = driven(() => steps.next(value));
  }
  return step.value;
}

/** Returns the error that `steps` throws; undefined if it throws none. */
export function* thrownBy<Y>(steps: Iterable<Y, unknown, unknown>): Generator<Y, unknown, unknown> {
  try {
    yield* steps;
  } catch (error) {
    return error;
  }
  return undefined;
}
