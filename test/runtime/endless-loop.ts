// A loop that repeats an operation until the event loop has turned three times, or it is clear that it never will.

/** No machine gets through this many in three time slices. */
const MOST_CALLS = 1_000_000;

export function endlessLoop() {
  let [turns, calls] = [0, 0];
  const turn = () => ++turns < 3 && setImmediate(turn);
  setImmediate(turn);
  return { goesOn: () => turns < 3 && ++calls < MOST_CALLS, hasTurned: () => turns === 3 };
}

/** Rejects if `call` throws instead of returning a promise, since that gives a loop nothing to wait for. */
export async function letsEventLoopTurn(call: () => unknown): Promise<boolean> {
  const { goesOn, hasTurned } = endlessLoop();
  while (goesOn()) {
    const outcome = call();
    try {
      await outcome;
    } catch {}
  }
  return hasTurned();
}
