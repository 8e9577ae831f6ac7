/** The reasons why a program cannot be explored, apart from those of only-tsx.ts. */

const USE_A_FAKE = "A simulation has only virtual time, so replace that with a fake which sleeps.";

const REFUSED: readonly (readonly [names: RegExp, why: string])[] = [
  [
    /^(?:goroutine-kit\/(?:parallel|worker|threading\/os)|(?:node:)?(?:worker_threads|cluster))$/,
    "Worker threads run in real time, so they cannot be simulated.",
  ],
  [
    /^(?:node:)?(?:child_process|dgram|dns|fs|http|http2|https|net|readline|tls)(?:\/promises)?$|^node:sqlite$/,
    `It does real I/O. ${USE_A_FAKE}`,
  ],
  [
    /^(?:node:test|vitest)$/,
    "A test runner works in real time. In a test, call the function explore of goroutine-kit/testing.",
  ],
];

export function realIO(what: string): string {
  return `it does real I/O (${what}). ${USE_A_FAKE}`;
}

/** Returns the reason why a program may not import `name`, if there is one. */
export function objectionTo(name: string): string | undefined {
  return REFUSED.find(([names]) => names.test(name))?.[1];
}
