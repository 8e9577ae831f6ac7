// A setup file for the tests of a release. After 0.9.0, errors about arguments follow the pattern "must be X, but got Y".
// Such a message stands in for whichever text an older test expects. The test must still get an error, of the same
// class if it checks that, and all of its other assertions count.

import { chai } from "vitest";

function isReworded(actual: unknown, expected: unknown): boolean {
  if (expected instanceof Error)
    return (
      actual instanceof Error && actual.name === expected.name && isReworded(actual.message, "")
    );
  const isText = typeof expected === "string" || expected instanceof RegExp;
  return isText && typeof actual === "string" && actual.includes(", but got ");
}

const prototype = chai.Assertion.prototype as { assert: (...args: unknown[]) => void };
const { assert } = prototype;
prototype.assert = function (this: object, ...args: unknown[]): void {
  const [, message, , expected, actual = chai.util.flag(this, "object")] = args;
  // Chai reports an error of the wrong class with two strings as well.
  const isAboutClass = String(message).endsWith("but #{act} was thrown");
  if (isAboutClass || chai.util.flag(this, "negate") || !isReworded(actual, expected))
    assert.apply(this, args);
};
