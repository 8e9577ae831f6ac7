// A saved run that has been edited or converted is either read correctly, or refused with the place of the mistake.

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { sessionOf } from "../../bench/cli/options.ts";
import { readSavedRun } from "../../bench/cli/saved-run.ts";
import { folderWith } from "../temporary-folder.ts";

const TEXT = readFileSync(join(import.meta.dirname, "fixtures", "sweep-0.6.0.json"), "utf8");
const PROGRAM = "suites[0].rows[1].subjects[1]";

function fileOf(content: string | Buffer): string {
  const file = join(folderWith({}), "run.json");
  writeFileSync(file, content);
  return file;
}

/** Returns a file in which the value at `path` is replaced by some JSON. */
function edited(path: string, json: string): string {
  const [run, keys] = [JSON.parse(TEXT), path.match(/\w+/g) ?? []];
  keys.slice(0, -1).reduce((parent, key) => parent[key], run)[keys.at(-1) ?? ""] = "HERE";
  return fileOf(JSON.stringify(run).replace('"HERE"', json));
}

it.each([
  [`${PROGRAM}.outcome.samples[1]`, '"12"', '"12"; it must be a number'],
  [`${PROGRAM}.outcome.samples[1]`, "null", "null; it must be a number"],
  [`${PROGRAM}.outcome.samples[0]`, "[3]", "[3]; it must be a number"],
  [`${PROGRAM}.outcome.samples[0]`, "1e999", "Infinity; it must be a number"],
  [`${PROGRAM}.outcome.samples`, "[]", "[]; it must be a list that is not empty"],
  [`${PROGRAM}.outcome.beside[0].samples[1]`, "true", "true; it must be a number"],
  [`${PROGRAM}.outcome.work[0].samples[0]`, '"1,5"', '"1,5"; it must be a number'],
  [`${PROGRAM}.summary.mean`, '"fast"', '"fast"; it must be a number'],
  [`${PROGRAM}.title`, "7", "7; it must be a string"],
  ["suites[0].rows[0].answers[0].ratio.low", "null", "null; it must be a number"],
])("refuses %s = %s", (path, json, reason) => {
  expect(() => readSavedRun(edited(path, json))).toThrow(`${path} is ${reason}`);
});

it("names the row and the program of a bad sample, also for --against", async () => {
  const against = edited(`${PROGRAM}.outcome.samples[1]`, "null");
  await expect(sessionOf("raft", { against })).rejects.toThrow(
    /run\.json: row "latency, .*": program "threads, event loop": suites/,
  );
});

it.each(["utf8", "utf16le"] as const)("reads %s with a byte order mark", (encoding) => {
  expect(readSavedRun(fileOf(Buffer.from(`\ufeff${TEXT}`, encoding)))).toMatchObject(
    JSON.parse(TEXT),
  );
});

it("computes the means that a run of 0.4.0 lacks", () => {
  const old = JSON.stringify(JSON.parse(TEXT), (key, value) =>
    key === "summary" ? { ...value, mean: undefined, rounds: undefined } : value,
  );
  const meansIn = (text: string) =>
    readSavedRun(fileOf(text)).suites[0]?.rows[0]?.subjects.map(({ summary }) =>
      summary?.mean.toFixed(),
    );
  expect(meansIn(old)).toEqual(["131204", "157219"]);
});
