// The cases for two copies of the package in one program: this one, and another that is bundled as a separate module.

import { build } from "esbuild";
import { describe, expect, it } from "vitest";
import * as hereGen from "../../src/gen.ts";
import * as here from "../../src/index.ts";

type Copy = typeof here & { readonly gen: typeof hereGen };

/** Builds and loads the copy whose sources are in `root`, with its own protocol version or the given one. */
export async function anotherCopy(root: string, protocol?: number): Promise<Copy> {
  const { outputFiles } = await build({
    stdin: {
      contents: `export * from "./src/index.ts"; export * as gen from "./src/gen.ts";`,
      resolveDir: root,
    },
    bundle: true,
    format: "esm",
    target: "es2022",
    write: false,
    logLevel: "error",
  });
  const text = (outputFiles[0]?.text ?? "").replace(
    /PROTOCOL = \d+/,
    protocol === undefined ? "$&" : `PROTOCOL = ${protocol}`,
  );
  const url = `data:text/javascript,${encodeURIComponent(`${text}\n// ${Math.random()}`)}`;
  return (await import(/* @vite-ignore */ url)) as Copy;
}

const own: Copy = { ...here, gen: hereGen };

export function describeBeside(there: Copy): void {
  describe.each([
    ["this copy with objects of another", own, there],
    ["another copy with objects of this one", there, own],
  ] as const)("%s", (_name, user, maker) => {
    it("sends, receives and closes in both kinds of goroutine", async () => {
      const [questions, answers] = [maker.chan<number>(), maker.chan<number>(1)];
      user.go(function* () {
        for (;;) {
          const { value, ok } = yield* user.gen.recvOk(questions);
          if (!ok) return answers.close();
          yield* user.gen.send(answers, value * value);
        }
      });
      user.go(async () => {
        for (const n of [1, 2, 3]) await questions.send(n);
        questions.close();
      });
      const got: number[] = [];
      for await (const n of answers) got.push(n);
      expect(got).toEqual([1, 4, 9]);
    });

    it("selects among channels of both copies, ready or not", async () => {
      const [mine, other, never] = [
        user.chan<number>(),
        maker.chan<string>(),
        maker.chan<number>(),
      ];
      const cases = { mine: user.recv(mine), other: user.recv(other), never: maker.recv(never) };
      maker.go(async () => other.send("a"));
      expect(await user.select(cases)).toEqual({ case: "other", value: "a", ok: true });
      user.go(async () => mine.send(1));
      expect(await user.select(cases)).toEqual({ case: "mine", value: 1, ok: true });
      expect(user.trySelect(cases)).toBeUndefined();
      const sent = other.recv();
      expect(await user.select({ sent: user.send(other, "b") })).toMatchObject({ case: "sent" });
      expect(await sent).toBe("b");
      // The selects left no waiter behind: nobody receives a value that is sent now.
      expect([mine.trySend(2), other.trySend("c"), never.trySend(3)]).toEqual([
        false,
        false,
        false,
      ]);
    });

    it("performs operations of both copies in one generator goroutine", async () => {
      const [ch, done] = [maker.chan<number>(), user.chan<number>()];
      user.go(function* () {
        yield* maker.gen.sleep(1);
        const sum = ((yield* maker.gen.recv(ch)) ?? 0) + ((yield* maker.gen.recv(ch)) ?? 0);
        yield* user.gen.send(done, sum);
      });
      maker.go(function* () {
        yield* user.gen.send(ch, 1);
        yield* maker.gen.send(ch, 2);
      });
      expect(await done.recv()).toBe(3);
    });

    it("uses the locks, semaphores, groups and conditions of the other copy", async () => {
      const mutex = new maker.Mutex();
      const readable = new maker.RWMutex();
      const places = new maker.Semaphore(1);
      const group = new maker.WaitGroup();
      const once = new maker.Once();
      const errgroup = new maker.errgroup.Group();
      const cond = new user.Cond(mutex);
      let [inside, most, times] = [0, 0, 0];
      group.add(4);
      for (let i = 0; i < 4; i++) {
        user.go(function* () {
          yield* user.gen.lock(mutex);
          most = Math.max(most, ++inside);
          yield* user.gen.sleep(1);
          inside--;
          mutex.unlock();
          yield* user.gen.rLock(readable);
          readable.rUnlock();
          yield* user.gen.acquire(places);
          places.release();
          yield* user.gen.doOnce(once, () => void times++);
          yield* user.gen.goInGroup(errgroup, async () => {});
          group.done();
        });
      }
      await user.errgroup.withContext(user.background())[0].wait();
      const finished = user.chan<boolean>();
      user.go(function* () {
        yield* user.gen.wait(group);
        yield* user.gen.wait(errgroup);
        yield* user.gen.lock(mutex);
        user.go(() => cond.broadcast());
        yield* user.gen.wait(cond);
        mutex.unlock();
        yield* user.gen.send(finished, true);
      });
      expect(await finished.recv()).toBe(true);
      expect([most, times]).toEqual([1, 1]);
    });

    it("cancels waits with a context of the other copy, and derives contexts from it", async () => {
      // Let the goroutines of the previous test end first.
      await new Promise((resolve) => setImmediate(resolve));
      const goroutines = user.NumGoroutine();
      const [parent, cancel] = maker.withCancel(maker.background());
      const [ctx, stop] = user.withTimeout(parent, 60_000);
      const [free, cancelFree] = user.withCancel(maker.background());
      const waiting = user.chan<number>().recv(ctx);
      cancel();
      await expect(waiting).rejects.toBe(user.Canceled);
      expect([ctx.err(), free.err()]).toEqual([user.Canceled, undefined]);
      expect(user.Canceled).toBe(maker.Canceled);
      stop();
      cancelFree();
      await user.Gosched();
      expect(user.NumGoroutine()).toBe(goroutines);
    });

    it("reports the cause of the other copy's contexts, and starts no goroutine to watch them", async () => {
      const [parent, cancel] = maker.withCancelCause(maker.background());
      const goroutines = user.NumGoroutine();
      const [child] = user.withCancel(user.withValue(parent, "key", 1));
      const [grandchild] = maker.withCancel(child);
      await user.Gosched();
      expect(user.NumGoroutine()).toBe(goroutines);
      const reason = new Error("no more");
      cancel(reason);
      for (const ctx of [parent, child, grandchild]) {
        expect([ctx.err(), user.cause(ctx)]).toEqual([user.Canceled, reason]);
      }
    });
  });
}
