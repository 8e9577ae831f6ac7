// Runs one probe, and prints its outcome. Arguments: the name of the probe, and "present" or "hidden".

import { probes } from "./probes.ts";

const [name = "", state] = process.argv.slice(2);
const outcome = await probes[name]?.run(state === "hidden");
process.stdout.write(`${outcome}\n`, () => process.exit());
