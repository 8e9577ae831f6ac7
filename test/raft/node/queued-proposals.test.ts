// Commands that wait in front of the log: their order, their memory, their errors and their answers.

import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { describe, expect, it } from "vitest";
import { newNode as withGoroutines } from "../../../src/raft/csp/index.ts";
import { pause } from "../../../src/raft/simulation/waiting.ts";
import { newNode as withThreads } from "../../../src/raft/threads/index.ts";
import { allBlocked, explore, simulate } from "../../../src/testing/index.ts";
import { bothRafts } from "../both-rafts.ts";
import { startPair } from "./pair.ts";

setFlagsFromString("--expose-gc");
const collect = runInNewContext("gc") as () => void;

/** A leader with room for one uncommitted command. */
const NARROW = { maxQueuedRequests: 4, limits: { maxCommandBytes: 16, maxUncommittedBytes: 16 } };

describe.each(bothRafts)("a node in %s", (_name, newNode) => {
  it("forgets cancelled commands while it cannot commit, even if no other command arrives", () =>
    simulate(1, async () => {
      const commands: WeakRef<Uint8Array>[] = [];
      const { leader, follower } = await startPair(newNode, { ...NARROW, sharesCommands: true });
      await follower.stop();
      const controllers = Array.from({ length: 200 }, () => new AbortController());
      const outcomes = controllers.map(({ signal }) => {
        const command = new Uint8Array(16);
        commands.push(new WeakRef(command));
        return leader.propose(command, signal).catch(String);
      });
      await pause(10);
      for (const controller of controllers.slice(10)) controller.abort("cancelled");
      await Promise.all(outcomes.slice(10));
      await pause(10);
      collect();
      expect(commands.filter((command) => command.deref())).toHaveLength(10);
      await leader.stop();
    }));

  it("tells the follower of a commit that leaves it without room", () =>
    simulate(1, async () => {
      const limits = { maxCommandBytes: 1_000, maxUncommittedBytes: 1_500 };
      const { leader, follower, network } = await startPair(newNode, { limits });
      network.slow(1, 2, 10);
      const small = leader.propose(new Uint8Array(1));
      await pause(15);
      const large = [1, 2].map(() => leader.propose(new Uint8Array(1_000)));
      await small;
      const { commitIndex } = await leader.status();
      await pause(11);
      expect((await leader.status()).commitIndex).toBe(commitIndex);
      expect((await follower.status()).commitIndex).toBe(commitIndex);
      await Promise.all(large);
      await Promise.all([leader.stop(), follower.stop()]);
    }));

  it("keeps the order of the commands between the cancelled ones", () =>
    simulate(1, async () => {
      const { leader, follower } = await startPair(newNode, NARROW);
      const [controller, answers] = [new AbortController(), [] as number[]];
      const calls = Array.from({ length: 50 }, (_, n) =>
        leader
          .propose(Uint8Array.of(n), n % 10 === 0 ? undefined : controller.signal)
          .then((answer) => answers.push(answer), String),
      );
      controller.abort();
      await Promise.all(calls);
      expect(answers).toEqual([0, 10, 20, 30, 40]);
      await Promise.all([leader.stop(), follower.stop()]);
    }));

  it("never gives a caller the answer of another, whenever some cancel", { tags: "slow" }, () =>
    explore(100, async () => {
      const { leader, follower } = await startPair(newNode, { maxQueuedRequests: 2 });
      const client = async (id: number) => {
        for (let n = 0; n < 8; n++) {
          const controller = new AbortController();
          const answer = leader
            .propose(Uint8Array.of(10 * id + n), controller.signal)
            .catch(String);
          if ((id + n) % 3 === 0) {
            await pause((n % 4) / 100);
            controller.abort("cancelled");
          }
          expect(await answer).toBeOneOf(
            controller.signal.aborted ? [10 * id + n, "cancelled"] : [10 * id + n],
          );
        }
      };
      await Promise.all([0, 1, 2, 3].map(client));
      await Promise.all([leader.stop(), follower.stop()]);
    }),
  );
});

it.each([
  ["goroutines", "OutcomeUnknownError", withGoroutines],
  ["threads", "NotRunningError", withThreads],
])(
  "a stopped node in %s rejects the callers beyond maxQueuedRequests with %s",
  (_name, beyond, newNode) =>
    simulate(1, async () => {
      const { leader, follower } = await startPair(newNode, NARROW);
      await follower.stop();
      const propose = () => leader.propose(new Uint8Array(16)).catch(({ name }: Error) => name);
      const inLog = propose();
      await pause(10);
      const queued = Array.from({ length: 7 }, propose);
      await pause(10);
      await leader.stop();
      expect(await Promise.all([inLog, ...queued])).toEqual([
        ...new Array(5).fill("OutcomeUnknownError"),
        beyond,
        beyond,
        beyond,
      ]);
    }),
);

describe.each(bothRafts)("beside its batches, a node in %s", (_name, newNode) => {
  it("forgets cancelled commands although it has room", () =>
    simulate(1, async () => {
      const commands: WeakRef<Uint8Array>[] = [];
      const { leader, follower } = await startPair(newNode, {
        maxQueuedRequests: 4,
        maxTurnInputs: 2,
      });
      const controller = new AbortController();
      const outcomes = Array.from({ length: 200 }, () => {
        const command = new Uint8Array(16);
        commands.push(new WeakRef(command));
        return leader.propose(command, controller.signal).catch(String);
      });
      controller.abort("cancelled");
      await Promise.all(outcomes);
      await allBlocked();
      collect();
      expect(commands.filter((command) => command.deref()).length).toBeLessThanOrEqual(4);
      await Promise.all([leader.stop(), follower.stop()]);
    }));

  it("answers a request while it yields to its callers", () =>
    explore(10, async () => {
      const { leader, follower } = await startPair(newNode, {});
      const { lastIndex } = await leader.status();
      const proposed = leader.propose(Uint8Array.of(1));
      await allBlocked();
      expect((await leader.status()).lastIndex).toBe(lastIndex);
      await proposed;
      await Promise.all([leader.stop(), follower.stop()]);
    }));
});
