/** The site's largest script, as a file in `assets` or inlined in a single page. */

import { nodeCode } from "../live/node-code.ts";
import { bundle } from "./bundle.ts";

/** The script of the live clusters, with their worker inlined. */
export async function clustersScript(
  root: string,
  source: (path: string) => string,
): Promise<string> {
  return bundle(root, "site/live/clusters.ts", {
    CLUSTER_WORKER: await bundle(root, "site/live/worker.ts"),
    NODE_CODE: nodeCode(source),
  });
}
