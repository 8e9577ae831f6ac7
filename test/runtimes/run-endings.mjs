// usage: run-endings.mjs CANCELLATIONS [web]
// Runs the stress program of endings.mjs. With `web`, it uses the runtime's Web Workers.

import process from "node:process";
import { workersFrom } from "goroutine-kit/worker";
import { endings } from "./endings.mjs";

const [cancellations, kind] = process.argv.slice(2);
if (kind === "web")
  workersFrom(
    () => new Worker(new URL("./endings-script.mjs", import.meta.url), { type: "module" }),
  );
const { failed, lines } = await endings(Number(cancellations));
console.log(lines.join("\n"));
process.exitCode = failed;
