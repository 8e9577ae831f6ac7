// An error crosses to another thread under the name of its class, and that thread may run an earlier release.

import { expect, it } from "vitest";
import { MixedSelectError } from "../../src/csp/index.ts";
import { TransferLostError } from "../../src/csp/parallel/index.ts";
import { classKeyOf, restoreClass } from "../../src/runtime/error-classes.ts";

it.each([
  ["channels.AbroadError", "channels.MixedSelectError", MixedSelectError],
  ["workers.ParcelLostError", "workers.TransferLostError", TransferLostError],
])("an error that arrives as %s keeps its class, and leaves as %s", (oldKey, key, errorClass) => {
  const error = new Error("received");
  restoreClass(error, oldKey);
  expect(error).toBeInstanceOf(errorClass);
  expect(classKeyOf(error)).toBe(key);
});
