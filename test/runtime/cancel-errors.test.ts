// The errors that count as a cancellation when cancelled work throws them.

import { expect, it } from "vitest";
import { background, Canceled, DeadlineExceeded, errgroup } from "../../src/index.ts";
import { AbortError } from "../../src/pipeline/index.ts";

const coded = (code: unknown) => Object.assign(new Error("failed"), { code });
const suppressed = (error: unknown, first: unknown) => ({
  name: "SuppressedError",
  error,
  suppressed: first,
});
class APIUserAbortError extends Error {}
const cyclic = suppressed(Canceled, null);
cyclic.suppressed = cyclic;
const { proxy: revoked, revoke } = Proxy.revocable({}, {});
revoke();

/** Returns whether the end of a block throws what a goroutine throws once it is cancelled. */
async function isThrown(error: unknown): Promise<boolean> {
  const [group, ctx] = errgroup.withContext(background());
  await group.go(async () => {
    await ctx.done().recv();
    throw error;
  });
  return group[Symbol.asyncDispose]().then(
    () => false,
    () => true,
  );
}

it.each<[string, unknown]>([
  ["a deadline", DeadlineExceeded],
  ["a wrapped cancellation", new Error("loading", { cause: Canceled })],
  ["a name", Object.assign(new Error(), { name: "CancelError" })],
  ["a class", new APIUserAbortError()],
  ["a code", coded("ERR_CANCELED")],
  ["a reset connection", coded("ECONNRESET")],
  ["a broken pipe", coded("EPIPE")],
  ["a closed stream", coded("ERR_STREAM_PREMATURE_CLOSE")],
  ["a cut-off fetch", new TypeError("terminated", { cause: coded("UND_ERR_SOCKET") })],
  ["a clean-up that was cancelled too", suppressed(coded("ABORT_ERR"), Canceled)],
  ["a cycle", cyclic],
])("is dropped: %s", async (_name, error) => {
  expect(await isThrown(error)).toBe(false);
});

it.each<[string, () => unknown]>([
  ["a full disk", () => coded("ENOSPC")],
  ["a refused connection", () => coded("ECONNREFUSED")],
  ["a mere message", () => new Error("cannot cancel the order")],
  ["the AbortError of retry", () => new AbortError("no such user")],
  ["a failed clean-up", () => suppressed(coded("ENOSPC"), Canceled)],
  ["a failure before a cancelled clean-up", () => suppressed(Canceled, coded("ENOSPC"))],
  ["undefined", () => undefined],
  ["an object that cannot be read", () => ({ cause: revoked })],
])("is thrown: %s", async (_name, make) => {
  expect(await isThrown(make())).toBe(true);
});
