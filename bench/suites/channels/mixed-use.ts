/** Uses `select` in many ways, as a real program does, so that V8 cannot specialise it for the measured loop. */

import { after, chan, recv, select, send } from "goroutine-kit";
import type { Program } from "../../harness/program.ts";

let used: Promise<void> | undefined;

/** Returns `program`, preceded by the mixed use in its first run, which is part of the warm-up. */
export function afterMixedUse(program: Program): Program {
  return async (size) => {
    await (used ??= useSelect());
    return program(size);
  };
}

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
