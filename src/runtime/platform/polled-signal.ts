/** Signals for code that never pauses, and so gives their abort event no chance to run. */

/** Makes `signal` call `poll` before it answers. `poll` aborts it if that is due. */
export function polledSignal(signal: AbortSignal, poll: () => void): AbortSignal {
  const read = (name: keyof AbortSignal) => () => {
    poll();
    return Reflect.get(AbortSignal.prototype, name, signal);
  };
  const throwIfAborted = () => {
    if (signal.aborted) throw signal.reason;
  };
  return Object.defineProperties(signal, {
    aborted: { get: read("aborted") },
    reason: { get: read("reason") },
    throwIfAborted: { value: throwIfAborted },
  });
}
