// `npm run soak -- --kills 500 --seed 7`: kills threads at random while values flow between them, for longer
// than the tests do. Prints what happened to the values. Exits with 0 if each of them is accounted for.

import { readArguments, wholeNumber } from "../src/tools/cli/command-line.ts";
import { seeded, soak } from "../test/workers/soak/soak.ts";

/** The number of threads to kill in one run (a `scene`). A run ends early if a channel breaks. */
const KILLS = 20;
const CAPACITIES = [0, 1, 64] as const;

const { kills, seed } = await readArguments(
  {
    name: "soak",
    help: "usage: npm run soak -- [--kills N] [--seed N]\n",
    options: { kills: "string", seed: "string" },
  },
  (values) => ({
    kills: wholeNumber("--kills", values.kills ?? "200", 0),
    seed: wholeNumber("--seed", values.seed ?? `${Math.floor(Math.random() * 1_000_000)}`, 0),
  }),
);
console.log(`${kills} threads to kill, from seed ${seed}`);
const random = seeded(seed);
let killed = 0;
let faults = 0;
for (let scene = 0; killed < kills; scene++) {
  const capacity = CAPACITIES[scene % CAPACITIES.length] as number;
  const account = await soak({ capacity, kills: Math.min(KILLS, kills - killed), random });
  killed += Math.max(account.kills, 1);
  faults += account.faults.length;
  console.log(
    `capacity ${capacity}: ${account.kills} killed, ${account.received} values received, ${account.lost} lost with their threads${account.isBroken ? ", and the channel broke" : ""}`,
  );
  for (const fault of account.faults) console.log(`    ${fault}`);
}
console.log(faults === 0 ? "every value is accounted for" : `${faults} faults`);
process.exitCode = faults === 0 ? 0 : 1;
