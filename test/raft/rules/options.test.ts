// The options of the rules: their checks and defaults.

import { describe, expect, it } from "vitest";
import {
  ConfigurationError,
  checkOptions,
  configurationOf,
  OptionError,
  type RaftOptions,
} from "../../../src/raft/rules/index.ts";

const required: RaftOptions = {
  id: 1,
  bootstrap: configurationOf([1, 2, 3]),
  electionTimeoutMs: 150,
  reader: 0,
};

describe("options", () => {
  it("have defaults for every limit", () => {
    const checked = checkOptions(required);
    expect(checked).toEqual(expect.objectContaining(required));
    expect(Object.values(checked).every((value) => value !== undefined)).toBe(true);
  });

  it.each([
    ["id", 0, "id must be a positive integer, but got 0"],
    ["id", 1.5, "id must be a positive integer, but got 1.5"],
    ["reader", -1, "reader must be a non-negative integer, but got -1"],
    ["electionTimeoutMs", 0, "electionTimeoutMs must be a positive finite number, but got 0"],
    [
      "electionTimeoutMs",
      Number.NaN,
      "electionTimeoutMs must be a positive finite number, but got NaN",
    ],
    ["clockDriftBound", 0.9, "clockDriftBound must be a finite number of at least 1, but got 0.9"],
    ["maxAppendEntries", 0, "maxAppendEntries must be a positive integer, but got 0"],
    ["maxInflightAppends", 0, "maxInflightAppends must be a positive integer, but got 0"],
    [
      "maxChunkBytes",
      Number.POSITIVE_INFINITY,
      "maxChunkBytes must be a positive integer, but got Infinity",
    ],
    ["keptEntries", -1, "keptEntries must be a non-negative integer, but got -1"],
  ])("reject %s of %s", (name, value, text) => {
    const options = { ...required, [name]: value };
    expect(() => checkOptions(options)).toThrow(OptionError);
    expect(() => checkOptions(options)).toThrow(text);
  });

  it("reject an invalid configuration", () => {
    const bootstrap = { ...configurationOf([1]), learners: [1] };
    expect(() => checkOptions({ ...required, bootstrap })).toThrow(ConfigurationError);
  });
});
