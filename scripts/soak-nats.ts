// `npm run soak:nats -- --values 100000 --faults 20 --replicas 3 --seed 7`: sends values through a queue on
// NATS while its servers and receivers are killed and suspended, for longer than the tests do. Exits with 0
// if every stored value was handled and none is left.

import { invalidValue, readArguments, wholeNumber } from "../src/tools/cli/command-line.ts";
import { natsServer } from "../test/extras/nats/server.ts";
import { soak } from "../test/extras/nats/soak.ts";
import { seeded } from "../test/workers/soak/soak.ts";

const usage = `usage: npm run soak:nats -- [--values N] [--faults N] [--replicas 1|3]
                            [--seed N]

  --values N      the minimum number of values to send (default 100000)
  --faults N      how often to kill or suspend something (default 20)
  --replicas 1|3  use one server, or a cluster of three that replicate all
                  values (default 1)
  --seed N        the seed that selects the faults (default random)
  --help          show this help
`;

const options = await readArguments(
  {
    name: "soak:nats",
    help: usage,
    options: { values: "string", faults: "string", replicas: "string", seed: "string" },
  },
  (values) => {
    const { replicas = "1" } = values;
    if (replicas !== "1" && replicas !== "3") throw invalidValue("--replicas", "1 or 3", replicas);
    return {
      values: wholeNumber("--values", values.values ?? "100000", 0),
      faults: wholeNumber("--faults", values.faults ?? "20", 0),
      seed: wholeNumber("--seed", values.seed ?? `${Math.floor(Math.random() * 1_000_000)}`, 0),
      replicas: replicas === "1" ? 1 : 3,
    } as const;
  },
);
if (natsServer === null) {
  console.error("nats-server is not installed");
  process.exit(1);
}
console.log(`${natsServer}; seed ${options.seed}`);
const account = await soak({ ...options, random: seeded(options.seed) });
const faults = Object.entries(account.faults).map(([name, times]) => `${name} ${times} times`);
console.log(faults.join(", "));
console.log(
  `${account.stored} values stored, ${account.lost} lost, ${account.doubled} handled more than once, ${account.left} left, ${account.crashed} receivers crashed`,
);
process.exit(account.lost + account.left + account.crashed === 0 ? 0 : 1);
