// The seed of the property tests, and of other tests that draw random inputs. It is fixed, so that a commit passes or
// fails in the same way everywhere. `TEST_SEED=42 npm test` tries other inputs.

const given = process.env["TEST_SEED"] || "1";
if (!/^\d{1,9}$/.test(given))
  throw new RangeError(`TEST_SEED must be an integer from 0 to 999999999, but got "${given}"`);

export const SEED: number = Number(given);
