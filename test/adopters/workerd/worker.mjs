// A Cloudflare worker that runs the smoke program, or at /JOB/NUMBER a job of shared.mjs.

import { JOBS, runJob } from "./shared.mjs";
import { smoke } from "./smoke.mjs";

export default {
  async fetch(request, _, context) {
    const [, job, n] = new URL(request.url).pathname.split("/");
    if (job === "") return Response.json({ ...(await smoke()), jobs: Object.keys(JOBS) });
    return new Response(await runJob(job, Number(n), (work) => context.waitUntil(work)));
  },
};
