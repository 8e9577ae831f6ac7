// Runs the bundled worker in workerd, Cloudflare's runtime, and sends it requests: first one after another, and then
// overlapping ones that share objects. The arguments are compatibility flags.

import { readFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { Miniflare } from "miniflare";

const config = {
  name: "worker",
  compatibilityDate: "2025-09-01",
  compatibilityFlags: process.argv.slice(2),
  manifest: {
    mainModule: "worker.mjs",
    modules: { "worker.mjs": { type: "esm", contents: readFileSync("out/worker.mjs", "utf8") } },
  },
};
// Without `cf: false`, Miniflare downloads sample data about a request.
const worker = new Miniflare({ cf: false, workers: [{ config }] });

async function share(job) {
  const answers = await Promise.all(
    [0, 1, 2, 3, 4, 5].map(async (n) => {
      if (n > 0 && job !== "limiter") await setTimeout(100);
      return (await worker.dispatchFetch(`http://localhost/${job}/${n}`)).text();
    }),
  );
  if (answers.some((answer) => answer !== "ok")) throw new Error(`${job}: ${answers.join(", ")}`);
  console.log(`ok: requests share ${job}`);
}

try {
  for (let request = 1; request <= 2; request++) {
    const response = await worker.dispatchFetch("http://localhost/");
    const text = await response.text();
    if (!response.ok) throw new Error(text);
    const { lines, failed, jobs } = JSON.parse(text);
    console.log(lines.join("\n"));
    if (failed > 0) throw new Error(`${failed} checks failed in request ${request}`);
    if (request === 2) await Promise.all(jobs.map(share));
  }
} finally {
  await worker.dispose();
}
