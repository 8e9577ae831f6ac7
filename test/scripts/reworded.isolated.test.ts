// The release check forgives the new wording of an argument's error, and nothing else.

import { expect, it } from "vitest";
import "../../scripts/releases/reworded.ts";

const throwing = (message: string) => () => {
  throw new RangeError(message);
};
const reworded = throwing("map: limit must be a positive integer, but got 0");

it.each<[string, boolean, () => void]>([
  ["the old text", true, () => expect(reworded).toThrow("is neither")],
  ["the old error", true, () => expect(reworded).toThrow(new RangeError("is neither"))],
  ["another class", false, () => expect(reworded).toThrow(TypeError)],
  ["an error of another class", false, () => expect(reworded).toThrow(new TypeError("is neither"))],
  ["no error", false, () => expect(reworded).not.toThrow()],
  ["an error that is missing", false, () => expect(() => {}).toThrow("is neither")],
  ["another kind of message", false, () => expect(throwing("closed")).toThrow("is neither")],
])("a test that expects %s passes: %s", async (_, passes, assertion) => {
  const [{ status }] = await Promise.allSettled([Promise.resolve().then(assertion)]);
  expect(status === "fulfilled").toBe(passes);
});
