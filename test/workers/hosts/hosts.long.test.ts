// On each host of hosts.ts, importing never throws, and each part of the package works or says why it cannot.

import { expect, it } from "vitest";
import manifest from "../../../package.json" with { type: "json" };
import { compiledFile } from "../../compiled.ts";
import { runSync } from "../../run-program.ts";
import { type Check, hosts } from "./hosts.ts";

const program = compiledFile(`${import.meta.dirname}/program.ts`);
// ts-chan itself needs a MessageChannel while it is imported.
const entries = Object.keys(manifest.exports)
  .filter((subpath) => subpath !== "./package.json" && subpath !== "./ts-chan")
  .map((subpath) => manifest.name + subpath.slice(1));

it.each(Object.entries(hosts))("%s", (name, { flags = [], fails = {}, isPage }) => {
  const command = [...flags, program, name, ...entries];
  const { status, stdout, stderr } = runSync(process.execPath, command);
  expect(stdout, stderr).toContain("import");
  const outcomes = JSON.parse(stdout) as Record<Check, string>;
  const expected = (Object.keys(outcomes) as Check[]).map((check) => {
    const error = fails[check];
    return [check, error === undefined ? "ok" : expect.stringMatching(error)];
  });
  expect(outcomes, stderr).toEqual(Object.fromEntries(expected));
  expect(stderr).toMatch(/^Exception in thread one:.*in one/s);
  expect(status, stderr).toBe(isPage ? 0 : 3);
});
