// The Web Locks of two tabs of one origin, in a test that makes both behave the same.

import { afterEach, expect, it, vi } from "vitest";

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllGlobals();
});

/** Returns whether the first worker of each of two tabs gets its lock. */
async function lockInTwoTabs(): Promise<boolean[]> {
  const held = new Set<string>();
  const request = async (name: string, ...rest: unknown[]) => {
    const granted = rest.at(-1) as (lock: object | null) => unknown;
    if (!held.has(name)) return granted(held.add(name));
    return Object(rest[0]).ifAvailable ? granted(null) : new Promise(() => {});
  };
  vi.stubGlobal("navigator", { locks: { request } });
  vi.spyOn(Math, "random").mockReturnValue(0.5);
  const taken: boolean[] = [];
  for (let tab = 0; tab < 2; tab++) {
    vi.resetModules();
    const { takeLifeLock } = await import("../../src/workers/platform/life-lock.ts");
    taken.push(await takeLifeLock(2));
  }
  return taken;
}

it("gives each tab its own locks, although they have the same clock and Math.random", async () => {
  expect(await lockInTwoTabs()).toEqual([true, true]);
});

it.each([{ getRandomValues: (words: Uint32Array) => words }, {}])(
  "goes without a lock if crypto is replaced by %o",
  async (fake) => {
    vi.stubGlobal("crypto", fake);
    expect(await lockInTwoTabs()).toEqual([true, false]);
  },
);
