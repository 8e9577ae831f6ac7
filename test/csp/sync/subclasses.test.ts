// Subclasses that use, for their own purposes, names and arguments that their base class has too.

import { expect, it } from "vitest";
import { type Cancel, type Permit, Semaphore, singleflight, withLock } from "../../../src/index.ts";

it.each(["held", "waiting"])(
  "a Semaphore's %s can be assigned, which changes no limit",
  async (name) => {
    const slots = Object.assign(new Semaphore(1), { [name]: 7 });
    expect([slots.tryAcquire(), slots.tryAcquire()]).toEqual([true, false]);
    const queued = slots.acquire();
    Reflect.set(slots, name, Reflect.get(slots, name) + 1);
    expect({ held: slots.held, waiting: slots.waiting }).toEqual({
      held: 1,
      waiting: 1,
      [name]: 8,
    });
    expect(Object.keys(slots)).toContain(name);
    expect(Reflect.get(new Semaphore(1), name)).toBe(0);
    slots.release();
    await queued;
  },
);

it("a subclass of Semaphore can have fields and getters of these names", () => {
  class Slots extends Semaphore {
    override waiting = 5;
    override get held(): number {
      return 10 * super.held;
    }
  }
  const slots = new Slots(1);
  slots.tryAcquire();
  expect([slots.waiting, slots.held]).toEqual([5, 10]);
});

it("a third argument that a subclass passes on to acquire is not a priority", async () => {
  class Labelled extends Semaphore {
    override acquire(...args: [weight?: number, cancel?: Cancel, label?: string]): Promise<Permit> {
      return super.acquire(...(args as []));
    }
  }
  const slots = new Labelled(2);
  await slots.acquire();
  const queued = [slots.acquire(2), slots.acquire(1, undefined, "small")];
  expect(slots.waiting).toBe(2);
  slots.release();
  for (const permit of queued) (await permit)[Symbol.dispose]();
});

it("the classes call no method that a subclass may have replaced with its own", async () => {
  const refuse = () => expect.unreachable();
  const slots = Object.assign(new Semaphore(1), { resize: refuse });
  const group = Object.assign(new singleflight.Group(), { doContext: refuse });
  expect(await withLock(slots, () => group.do("key", () => 1), { priority: 1 })).toEqual({
    value: 1,
    shared: false,
  });
});
