/** The site's own style sheets and its largest script, as files in `assets` or inlined in a single page. */

import { join } from "node:path";
import { nodeCode } from "../live/node-code.ts";
import { bundle } from "./bundle.ts";

/** The folder of the sheets that the site adds to those of bench/report/style.ts. */
export function siteSheets(root: string): string {
  return join(root, "site", "style");
}

/** The script of the live clusters, with their worker inlined. */
export async function clustersScript(
  root: string,
  source: (path: string) => string,
): Promise<string> {
  return bundle(root, {
    entry: "site/live/clusters.ts",
    constants: {
      CLUSTER_WORKER: await bundle(root, { entry: "site/live/worker.ts" }),
      NODE_CODE: nodeCode(source),
    },
  });
}
