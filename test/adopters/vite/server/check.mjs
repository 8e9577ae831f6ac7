// Checks the manual's recipe for Vite on the server, whose files are copied into this folder.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { build, createServer } from "vite";

function saveJobs(file, idOf, version) {
  const source = `import { parallel } from "goroutine-kit/parallel";
    import { portable } from "goroutine-kit/threading/os";
    export const version: number = ${version};
    export const first = parallel(${idOf("first")}, function first() { return version; });
    export const second = portable(${idOf("second")}, function second() { return version; });`;
  writeFileSync(file, source);
}

const callsOf = (module) => `import { ProcessPoolExecutor } from "goroutine-kit/threading/os";
  import { first, second } from "${module}";
  export { version } from "${module}";
  export async function calls() {
    const pool = new ProcessPoolExecutor({ maxWorkers: 1 });
    const results = await Promise.all([first().catch(String), pool.submit(second).result().catch(String)]);
    await pool.shutdown();
    return results;
  }`;

/** Edits the jobs twice under the development server, and returns the results of the calls after each save. */
async function develop(entry, file, idOf) {
  saveJobs(file, idOf, 1);
  const server = await createServer({
    server: { middlewareMode: true, ws: false },
    logLevel: "warn",
  });
  const results = [];
  for (const version of [1, 2, 3]) {
    if (version > 1) saveJobs(file, idOf, version);
    for (let tries = 0; (await server.ssrLoadModule(entry)).version !== version; tries++) {
      await setTimeout(100);
      if (tries % 20 === 19) saveJobs(file, idOf, version); // the watcher may not have been ready
    }
    results.push(await (await server.ssrLoadModule(entry)).calls());
  }
  await server.close();
  return results;
}

writeFileSync("package.json", `{ "type": "module" }`);
writeFileSync(
  "workers.ts",
  `import { serve } from "goroutine-kit/worker"; serve(() => import("./jobs.js"));`,
);
writeFileSync("without-ids.ts", callsOf("./plain.ts"));
writeFileSync("with-ids.ts", callsOf("./pool.js"));
writeFileSync(
  "server.ts",
  `import("./with-ids.js").then(async ({ calls }) => console.log(String(await calls())));`,
);

const [, refusals] = await develop("/without-ids.ts", "plain.ts", () => "import.meta.url");
for (const refusal of refusals) assert.match(refusal, /give parallel and portable an id/);

const results = await develop("/with-ids.ts", "jobs.ts", (name) => `"#${name}"`);
assert.equal(results.join(" "), "1,1 2,2 3,3");

await build({ logLevel: "warn" });
assert.equal(
  execFileSync(process.execPath, ["dist/server.js"], { encoding: "utf8" }).trim(),
  "3,3",
);
