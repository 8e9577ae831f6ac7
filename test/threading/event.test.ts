// Event: the cases of CPython's lock_tests.

import { describe, expect, it } from "vitest";
import { monotonic } from "../../src/threading/index.ts";
import { Bunch, othersBlocked } from "./bunch.ts";
import { variants } from "./variants.ts";

describe.each(variants)("%sEvent", (prefix, variant) => {
  it("can be set and cleared repeatedly", () => {
    const event = new variant.Event();
    expect(event.isSet()).toBe(false);
    for (const _ of [1, 2]) {
      event.set();
      expect(event.isSet()).toBe(true);
    }
    for (const _ of [1, 2]) {
      event.clear();
      expect(event.isSet()).toBe(false);
    }
  });

  it(
    "wakes all waiting threads, and does not block later ones",
    variant.run(async () => {
      const event = new variant.Event();
      const setAndCheck = async () => {
        const results: boolean[] = [];
        const bunch = new Bunch(5, async () => {
          results.push(await event.wait());
          results.push(await event.wait());
        });
        await othersBlocked();
        expect(results).toEqual([]);
        event.set();
        await bunch.join();
        expect(results).toEqual(Array(10).fill(true));
      };
      await setAndCheck();
      event.set();
      event.clear();
      await setAndCheck();
    }),
  );

  it(
    "returns false on a timeout, and true once it is set",
    variant.run(async () => {
      const event = new variant.Event();
      await new Bunch(5, async () => {
        expect(await event.wait(0)).toBe(false);
        expect(await event.wait(-1)).toBe(false);
        const start = monotonic();
        expect(await event.wait(500)).toBe(false);
        expect(monotonic() - start).toBe(500);
      }).join();
      event.set();
      await new Bunch(5, async () => {
        expect(await event.wait(0)).toBe(true);
        expect(await event.wait(500)).toBe(true);
      }).join();
    }),
  );

  it(
    "returns true to threads that waited when it was set, even if it is cleared at once",
    variant.run(async () => {
      const event = new variant.Event();
      const results: boolean[] = [];
      const bunch = new Bunch(5, async () => {
        results.push(await event.wait(1000));
      });
      await othersBlocked();
      event.set();
      event.clear();
      await bunch.join();
      expect(results).toEqual([true, true, true, true, true]);
    }),
  );

  it("shows in toString whether it is set", () => {
    const event = new variant.Event();
    expect(event.toString()).toBe(`<${prefix}Event: unset>`);
    event.set();
    expect(event.toString()).toBe(`<${prefix}Event: set>`);
  });
});
