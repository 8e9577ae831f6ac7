/** Medians, quantiles, spreads, and ratios of rounds. */

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  EmptySampleError,
  median,
  medianRatio,
  quantile,
  spread,
} from "../../src/measure/statistics.ts";

const figures = fc.array(fc.double({ min: 0.001, max: 1e9, noNaN: true }), { minLength: 1 });

describe("median", () => {
  it("returns the middle one of an odd number of values in any order", () => {
    expect(median([30, 10, 20])).toBe(20);
  });

  it("returns the mean of the middle two of an even number", () => {
    expect(median([40, 10, 20, 30])).toBe(25);
  });

  it("sorts by number, not by text", () => {
    expect(median([9, 100, 20])).toBe(20);
  });

  it("does not modify the sample", () => {
    const sample = [3, 1, 2];
    median(sample);
    expect(sample).toEqual([3, 1, 2]);
  });

  it("has at most half of the values on each side", () => {
    fc.assert(
      fc.property(figures, (sample) => {
        const middle = median(sample);
        const below = sample.filter((value) => value < middle).length;
        const above = sample.filter((value) => value > middle).length;
        expect(below).toBeLessThanOrEqual(sample.length / 2);
        expect(above).toBeLessThanOrEqual(sample.length / 2);
      }),
    );
  });

  it("throws for an empty sample", () => {
    expect(() => median([])).toThrow(EmptySampleError);
  });
});

describe("quantile", () => {
  it("returns the smallest value for 0 and the largest for 1", () => {
    expect(quantile([5, 3, 9], 0)).toBe(3);
    expect(quantile([5, 3, 9], 1)).toBe(9);
  });

  it("interpolates linearly between two values", () => {
    expect(quantile([10, 20, 30, 40, 50], 0.99)).toBeCloseTo(49.6);
  });

  it("throws for a share outside of 0 to 1", () => {
    expect(() => quantile([1], 1.5)).toThrow("the share is 1.5");
    expect(() => quantile([1], Number.NaN)).toThrow("the share is NaN");
  });
});

describe("spread", () => {
  it("returns the interquartile range relative to the median", () => {
    expect(spread([80, 90, 100, 110, 120])).toBeCloseTo(0.2);
  });

  it("ignores a single outlier", () => {
    expect(spread([100, 100, 100, 100, 9_000])).toBe(0);
  });

  it("returns 0 for equal values, even if they are 0", () => {
    expect(spread([0, 0, 0])).toBe(0);
  });
});

describe("medianRatio", () => {
  it("returns the median of the ratios of each round", () => {
    // Round by round 0.5, 0.5 and 2; the ratio of the medians would be 1.
    expect(medianRatio([10, 100, 40], [20, 200, 20])).toBe(0.5);
  });

  it("ignores rounds in which one of the two is missing", () => {
    expect(medianRatio([undefined, 30, 10], [10, 10, undefined])).toBe(3);
    expect(medianRatio([8, 9], [4])).toBe(2);
  });

  it("returns undefined if no round has both", () => {
    expect(medianRatio([1, undefined], [undefined, 1])).toBeUndefined();
    expect(medianRatio([1], [0])).toBeUndefined();
  });

  it("returns 1 for a sample and itself", () => {
    fc.assert(
      fc.property(figures, (sample) => {
        expect(medianRatio(sample, sample)).toBe(1);
      }),
    );
  });
});
