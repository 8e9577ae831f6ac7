// Runs the bundled worker in workerd, Cloudflare's runtime, and sends it two requests. The arguments are
// compatibility flags.

import { Miniflare } from "miniflare";

const worker = new Miniflare({
  modules: true,
  scriptPath: "out/worker.mjs",
  compatibilityDate: "2025-09-01",
  compatibilityFlags: process.argv.slice(2),
});
try {
  for (let request = 1; request <= 2; request++) {
    const response = await worker.dispatchFetch("http://localhost/");
    const text = await response.text();
    if (!response.ok) throw new Error(text);
    const { lines, failed } = JSON.parse(text);
    console.log(lines.join("\n"));
    if (failed > 0) throw new Error(`${failed} checks failed in request ${request}`);
  }
} finally {
  await worker.dispose();
}
