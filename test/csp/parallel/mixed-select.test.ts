// A select over both local and shared channels.

import { background, chan, go, recv, select, send, trySelect, withCancel } from "goroutine-kit";
import * as gen from "goroutine-kit/gen";
import { describe, expect, it } from "vitest";
import { sharedChan } from "../../../src/csp/parallel/index.ts";

describe("a select over local and shared channels", () => {
  it("chooses a ready case of either kind", async () => {
    const [local, shared] = [chan<number>(1), sharedChan<number>(1)];
    await shared.send(1);
    expect(await select({ local: recv(local), shared: recv(shared) })).toEqual({
      case: "shared",
      value: 1,
      ok: true,
    });
    await local.send(2);
    expect(await select({ local: recv(local), shared: recv(shared) })).toEqual({
      case: "local",
      value: 2,
      ok: true,
    });
  });

  it("waits for the first case and leaves no waiter on the other channel", async () => {
    const [local, shared] = [chan<number>(), sharedChan<number>()];
    const first = select({ local: recv(local), shared: recv(shared) });
    expect(local.trySend(1)).toBe(true);
    expect(shared.trySend(2)).toBe(false);
    expect(await first).toEqual({ case: "local", value: 1, ok: true });
    const second = select({ local: recv(local), shared: recv(shared) });
    expect(shared.trySend(3)).toBe(true);
    expect(local.trySend(4)).toBe(false);
    expect(await second).toEqual({ case: "shared", value: 3, ok: true });
    expect([local.trySend(5), shared.trySend(6)]).toEqual([false, false]);
  });

  it("sends to one channel only", async () => {
    const [local, shared] = [chan<string>(), sharedChan<string>()];
    const sending = select({ local: send(local, "a"), shared: send(shared, "b") });
    expect(shared.tryRecv()).toBe("b");
    expect(local.tryRecv()).toBe(undefined);
    expect((await sending).case).toBe("shared");
  });

  it("works in generator goroutines", async () => {
    const [local, shared, done] = [chan<number>(), sharedChan<number>(), chan<unknown>(4)];
    go(function* () {
      for (let i = 0; i < 3; i++) {
        const event = yield* gen.select({ local: recv(local), shared: recv(shared) });
        yield* gen.send(done, event);
      }
    });
    await local.send(1);
    await shared.send(2);
    shared.close();
    expect(await done.recv()).toEqual({ case: "local", value: 1, ok: true });
    expect(await done.recv()).toEqual({ case: "shared", value: 2, ok: true });
    expect(await done.recv()).toEqual({ case: "shared", value: undefined, ok: false });
  });

  it("can be cancelled by a context, and leaves no waiter behind", async () => {
    const [local, shared] = [chan<number>(), sharedChan<number>()];
    const [ctx, cancel] = withCancel(background());
    const waiting = select({ local: recv(local), shared: recv(shared) }, ctx);
    cancel();
    await expect(waiting).rejects.toThrow("context canceled");
    expect([local.trySend(1), shared.trySend(1)]).toEqual([false, false]);
  });

  it("lets both channels be closed while thousands of selects wait for them", {
    tags: "slow",
  }, async () => {
    const [local, shared] = [chan<number>(), sharedChan<number>()];
    const cases = { local: recv(local), shared: recv(shared) };
    const waiting = Array.from({ length: 20_000 }, () => select(cases));
    shared.close();
    local.close();
    const end = { case: "shared", value: undefined, ok: false };
    for (const event of await Promise.all(waiting)) expect(event).toEqual(end);
  });

  it("tries the cases of either kind with trySelect", async () => {
    const [local, shared, other] = [chan<number>(), sharedChan<number>(1), sharedChan<number>(1)];
    const cases = () => ({ local: recv(local), shared: recv(shared), other: recv(other) });
    expect(trySelect(cases())).toBe(undefined);
    await other.send(1);
    expect(trySelect(cases())).toEqual({ case: "other", value: 1, ok: true });
  });

  it("takes 2,730 cases on shared channels, and rejects more", async () => {
    const channels = Array.from({ length: 2730 }, () => sharedChan<number>());
    const cases = (of: typeof channels) => Object.fromEntries(of.map((ch, i) => [i, recv(ch)]));
    const event = select(cases(channels));
    expect(channels.at(-1)?.trySend(7)).toBe(true);
    expect(await event).toEqual({ case: "2729", value: 7, ok: true });
    await expect(select(cases([...channels, sharedChan<number>()]))).rejects.toThrow(
      "select: 2731 cases on shared channels, but there can be at most 2730",
    );
  });
});
