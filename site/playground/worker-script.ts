/** Builds the scripts of the playground's worker. */

import { bundle } from "../build/bundle.ts";
import { standardMembers } from "./globals.ts";

/** A script that gives the page the code of the parser, since a page that is opened from a disk cannot fetch it. */
export async function parserScript(root: string): Promise<string> {
  return `globalThis.PLAYGROUND_PARSER=${JSON.stringify(await bundle(root, "site/playground/parser.ts"))};`;
}

export function workerScript(root: string): Promise<string> {
  return bundle(root, "site/playground/worker.ts", { NODE_MEMBERS: [...standardMembers().keys()] });
}
