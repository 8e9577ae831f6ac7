/** Builds the script of the playground's worker. */

import { bundle } from "../build/bundle.ts";
import { standardMembers } from "./globals.ts";

export function workerScript(root: string): Promise<string> {
  return bundle(root, "site/playground/worker.ts", { NODE_MEMBERS: [...standardMembers().keys()] });
}
