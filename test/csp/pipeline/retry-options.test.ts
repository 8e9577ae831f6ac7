// The options by which the error, or a signal, decides about the next attempt.

import { describe, expect, it } from "vitest";
import { retry } from "../../../src/csp/pipeline/index.ts";
import * as gen from "../../../src/gen.ts";
import { afterFunc, background, now } from "../../../src/index.ts";
import { simulate } from "../../../src/testing/index.ts";
import { inGenerator } from "./consumers.ts";

const generatorRetry: typeof retry = (...args) =>
  inGenerator(function* () {
    return yield* gen.retry(...args);
  });
const failing = (attempt: number): Promise<never> => Promise.reject(attempt);

describe.each([retry, generatorRetry])("%o", (start) => {
  it("throws the error that shouldRetry refuses", () =>
    simulate(1, async () => {
      await expect(start(failing, { shouldRetry: (error) => error !== 2 })).rejects.toBe(2);
      await expect(start(failing, { shouldRetry: async (_, n) => n < 3 })).rejects.toBe(3);
    }));

  it("waits as long as delayMs says, or else as usual", () =>
    simulate(1, async () => {
      const begun = now();
      const delayMs = (error: unknown) => [0, 60_000, Number.NaN, 5][error as number];
      await expect(start(failing, { maxDelayMs: 0, delayMs })).rejects.toBe(5);
      expect(now() - begun).toBe(60_005);
    }));

  it.each([undefined, background()])(
    "ends with the reason of its option signal, beside %s",
    (ctx) =>
      simulate(1, async () => {
        const controller = new AbortController();
        const begun = now();
        afterFunc(10, () => controller.abort("enough"));
        await expect(
          start(failing, { delayMs: () => 100, signal: controller.signal }, ctx),
        ).rejects.toBe("enough");
        expect(now() - begun).toBe(10);
      }),
  );

  it("refuses options of the wrong type", async () => {
    await expect(start(failing, { delayMs: 5 as never })).rejects.toThrow(
      "delayMs must be a function, but got 5",
    );
    await expect(start(failing, { delayMs: () => "5" as never })).rejects.toMatchObject({
      name: "RetryOptionError",
      cause: 1,
    });
  });
});
