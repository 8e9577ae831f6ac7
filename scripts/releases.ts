// `npm run test:releases`: checks that the programs of a release still work. It runs the release's own tests
// against the packed package, through public names only, and compiles its tests and examples against the package's
// types. Whatever passes with the release's own package must pass with this one, unless releases/corrections.ts lists it.

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { readArguments, unknownChoice } from "../src/tools/cli/command-line.ts";
import { wrapLine } from "../src/tools/wrap.ts";
import { isCi, pack, runCommand } from "./command.ts";
import { Checkout } from "./releases/checkout.ts";
import { brokenTests, fileOf, suspectFiles } from "./releases/compare.ts";
import { corrections, releases, rewordedTests } from "./releases/corrections.ts";
import { unmatchedPatterns } from "./releases/selection.ts";

const help = `usage: npm run test:releases -- [--release COMMIT] [--package FILE] [--changed]
                                [FILTER ...]

${wrapLine(`  --release COMMIT  one of ${releases.join(", ")}; by default the last`, 80, " ".repeat(20)).join("\n")}
  --package FILE    a tarball to test; by default the work tree is packed
  --changed         leaves out the tests that the work tree has unchanged; all
                    are still compiled
  FILTER            runs only the test files whose path contains it
`;

const { release, tarball, changed, filters } = await readArguments(
  {
    name: "test:releases",
    help,
    options: { release: "string", package: "string", changed: "boolean" },
    positionals: true,
  },
  ({ release: given = releases.at(-1) ?? "", package: file, changed }, positionals) => {
    const found = releases.find((each) => each.slice(0, 7) === given.slice(0, 7));
    if (found === undefined) throw unknownChoice("--release", given, releases);
    return { release: found, tarball: file, changed, filters: positionals };
  },
);

if (!(await runCommand(["git", "cat-file", "-e", `${release}^{commit}`])).passed) {
  console.log(`not run: this clone lacks the commit ${release}; run git fetch --unshallow`);
  process.exit(isCi ? 1 : 0);
}

const scratch = mkdtempSync(join(tmpdir(), "goroutine-kit-release-"));
process.once("exit", () => rmSync(scratch, { recursive: true, force: true }));
const [checkout, current] = await Promise.all([
  Checkout.of(release, scratch),
  tarball === undefined ? pack(process.cwd(), join(scratch, "current")) : resolve(tarball),
]);

const isSelected = (file: string): boolean =>
  (filters.length === 0 || filters.some((part) => file.includes(part))) &&
  !(changed && checkout.isStillTested(file));
const listed = corrections[release] ?? [];

const files = await checkout.testFiles();
const unmatched = release === releases.at(-1) ? unmatchedPatterns(files) : [];
if (unmatched.length > 0) throw new Error(`no test of ${release} matches ${unmatched.join(", ")}`);

await checkout.install(current);
const results = new Map(await checkout.test(files.filter(isSelected)));
const oldTitles = releases.indexOf(release) < releases.indexOf("17be1f4e") ? rewordedTests : [];
const reworded = [...results.keys()].filter(
  (name) => results.get(name) !== null && oldTitles.some((part) => name.includes(part)),
);
for (const name of reworded) results.delete(name);
const typeErrors = await checkout.typeErrors();

// A test may fail merely because it uses an internal name. So run the files with failures again, against the release's
// own package. A failure counts only if the test passes there.
await checkout.install(checkout.tarball);
const differences = brokenTests(await checkout.test(suspectFiles(results), reworded), results);
const ownTypeErrors = await checkout.typeErrors();

// Some tests wait for real time, and fail now and then on a busy machine. So a difference must show twice. The
// corrected tests are skipped this time, since a failed test can leave work running that disturbs the next.
await checkout.install(current);
const unexpected = [...differences.keys()].filter((name) => !listed.includes(name));
const repeated = await checkout.test([...new Set(unexpected.map(fileOf))], listed);
for (const name of unexpected) {
  if (repeated.get(name) !== null) continue;
  console.log(`passed only the second time: ${name}`);
  differences.delete(name);
}

for (const [name, message] of typeErrors)
  if (!ownTypeErrors.has(name)) differences.set(name, message);
const failures = new Map([...differences].filter(([name]) => !listed.includes(name)));
for (const name of listed)
  if (isSelected(fileOf(name)) && !differences.has(name))
    failures.set(name, "it does not differ; remove it from scripts/releases/corrections.ts");

for (const [name, reason] of failures) console.log(`FAILED ${name}\n    ${reason.split("\n")[0]}`);
const passed = [...results.values()].filter((reason) => reason === null).length;
const corrected = listed.filter((name) => differences.has(name)).length + reworded.length;
// Just after a release, `--changed` rightly leaves nothing to run.
const isSound = passed > 0 || (changed && filters.length === 0 && results.size === 0);
if (!isSound) console.log("FAILED no test has passed");
console.log(`${release}: ${passed} tests still pass, ${corrected} are listed as corrected`);
console.log(`\n${passed} passed, ${failures.size} failed`);
process.exitCode = failures.size === 0 && isSound ? 0 : 1;
