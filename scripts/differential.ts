// `npm run differential -- --programs 2000 --seed 7`: compares random programs with Go, more of them than the
// tests do. Half of the programs are unrestricted; the others can have only one outcome. Prints each
// difference with the program in Go and TypeScript. Exits with 0 if there is none.

import { readArguments, wholeNumber } from "../src/tools/cli/command-line.ts";
import {
  compareDeterminate,
  compareUnrestricted,
  type Report,
} from "../test/differential/programs.ts";
import { goVersion } from "../test/differential/toolchain.ts";

/** The number of programs compiled in one file. More would take longer per program. */
const BATCH = 250;

const { wanted, seed } = await readArguments(
  {
    name: "differential",
    help: "usage: npm run differential -- [--programs N] [--seed N]\n",
    options: { programs: "string", seed: "string" },
  },
  (values) => ({
    wanted: wholeNumber("--programs", values.programs ?? "500", 0),
    seed: wholeNumber("--seed", values.seed ?? `${Math.floor(Math.random() * 1_000_000)}`, 0),
  }),
);
const version = await goVersion();
const withGo = version !== undefined;
console.log(
  withGo
    ? `${wanted} programs from seed ${seed}, compared with ${version}`
    : `${wanted} programs from seed ${seed}\nnot run: the comparison with Go itself, because Go is not installed`,
);

let [done, compared, open, failed] = [0, 0, 0, 0];
for (let batch = 0; done < wanted; batch++) {
  const count = Math.min(BATCH, wanted - done);
  const compare = batch % 2 === 0 ? compareUnrestricted : compareDeterminate;
  const report: Report = await compare(count, seed + batch, { withGo });
  done += count;
  compared += report.compared;
  open += report.open;
  failed += report.failures.length;
  for (const failure of report.failures) console.log(`\n${failure}`);
  console.log(`${done} of ${wanted} programs, ${failed} of them differ`);
}
console.log(
  `${compared} programs compared (${open} with more than one outcome; ${done - compared} had too many states), ${failed} differ`,
);
process.exitCode = failed === 0 ? 0 : 1;
