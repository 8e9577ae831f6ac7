// The cause of a group's context counts as a cancellation only if it came from outside the group.

import { expect, it } from "vitest";
import { background, cause, errgroup } from "../../../src/index.ts";

it("an error that wraps the group's own failure is a failure too", async () => {
  const [group, ctx] = errgroup.withContext(background());
  await group.go(() => new Error("disk full"));
  await expect(group.wait()).rejects.toThrow("disk full");
  await group.go(() => new Error("rollback failed", { cause: cause(ctx) }));
  await expect(group[Symbol.asyncDispose]()).rejects.toThrow("rollback failed");
});

it("withContext and withResults can be wrapped under their own types, and used as callbacks", async () => {
  const withContext: typeof errgroup.withContext = (...args) => errgroup.withContext(...args);
  const withResults: typeof errgroup.withResults = (...args) => errgroup.withResults(...args);
  const groups = [...[background()].map(withContext), ...[background()].map(withResults)];
  expect(await Promise.all(groups.map(([group]) => group.wait()))).toEqual([undefined, []]);
});
