// `await using` an errgroup: on every schedule, no goroutine outlives the block and only its cancellation hides errors.

import { describe, expect, it } from "vitest";
import {
  background,
  type Context,
  errgroup,
  GroupDisposedError,
  sleep,
} from "../../../src/index.ts";
import { explore } from "../../../src/testing/index.ts";

const failure = new Error("failed");
const fail = (): Promise<never> => Promise.reject(failure);

type Block = (group: errgroup.Group, ctx: Context) => Promise<unknown>;

describe("the block of an errgroup", () => {
  it.each<[string, Block, Error | undefined]>([
    ["returns", async () => {}, undefined],
    ["throws", fail, failure],
    ["overlooks an error", (group) => group.go(fail).then(() => sleep(1)), failure],
    ["gets the error from wait", (group) => group.go(fail).then(() => group.wait()), failure],
    [
      "catches the error of wait",
      (group) => group.go(fail).then(() => group.wait().catch(() => {})),
      undefined,
    ],
    [
      "has a goroutine that fails once it is cancelled",
      (group) => group.go(() => sleep(50).then(fail)),
      failure,
    ],
  ])("ends its goroutines if it %s", async (_name, block, expected) => {
    await explore(
      20,
      async () => {
        const [group, ctx] = errgroup.withContext(background());
        let hasEnded = false;
        const scope = async () => {
          await using _ = group;
          await group.go(() =>
            sleep(Number.POSITIVE_INFINITY, ctx).catch(async (error) => {
              await sleep(5);
              hasEnded = true;
              throw error;
            }),
          );
          await block(group, ctx);
        };
        expect(await scope().catch((error) => error)).toBe(expected);
        expect(hasEnded).toBe(true);
        await expect(group.go(() => {})).rejects.toThrow(GroupDisposedError);
      },
      { leaks: "fail" },
    );
  });
});
