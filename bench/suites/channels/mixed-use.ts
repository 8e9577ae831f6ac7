/** Uses `select` in many ways, as a real program does, so that V8 cannot specialise it for the measured loop. */

import { after, chan, recv, select, send } from "goroutine-kit";

let used: Promise<void> | undefined;

/** Only the first call does anything, and that is part of the warm-up. */
export const mixedUse = (): Promise<void> => (used ??= useSelect());

async function useSelect(): Promise<void> {
  const [wake, quiet] = [chan<number>(), chan<number>()];
  const kinds = [
    send(quiet, 0),
    recv(after(60_000)),
    recv(new Promise(() => {})),
    recv(new AbortController().signal),
    recv(null),
  ];
  for (let i = 0; i < 400; i++) {
    const named = select({ [`wake${i % 40}`]: recv(wake), other: kinds[i % kinds.length] });
    await Promise.all([named, wake.send(i)]);
  }
  await Promise.all([select([recv(quiet), recv(wake)]), wake.send(0)]);
}
