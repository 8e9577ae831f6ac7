/**
 * A network that delivers each message after a fixed delay: in order, never early, and hardly late. A timer alone is
 * too inexact for a delay of a millisecond. So a timer covers most of a wait, and `Atomics.wait` covers the rest.
 */

/** A timer can be this late, which would double a short delay. */
const TIMER_ERROR_MS = 1;
/** The end of a wait blocks the thread in steps, between which the nodes can run. */
const STEP_MS = 0.25;

export function delayLine<Message>(
  delayMs: number,
  deliver: (message: Message) => void,
): (message: Message) => void {
  const inFlight: { readonly dueMs: number; readonly message: Message }[] = [];
  const neverNotified = new Int32Array(new SharedArrayBuffer(4));
  const leftMs = (): number => (inFlight[0]?.dueMs ?? 0) - performance.now();
  const wait = (): void => {
    const wholeMs = Math.floor(leftMs() - TIMER_ERROR_MS);
    if (wholeMs > 0) setTimeout(deliverDue, wholeMs);
    else setImmediate(deliverDue);
  };
  const deliverDue = (): void => {
    Atomics.wait(neverNotified, 0, 0, Math.min(STEP_MS, leftMs()));
    // A message stays in the queue until `deliver` has returned. Otherwise, a reply sent from within `deliver` could
    // find the queue empty, and start a second wait beside this one.
    for (; inFlight[0] !== undefined && leftMs() <= 0; inFlight.shift())
      deliver(inFlight[0].message);
    if (inFlight.length > 0) wait();
  };
  return (message) => {
    if (inFlight.push({ dueMs: performance.now() + delayMs, message }) === 1) wait();
  };
}
