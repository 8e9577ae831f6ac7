/** The steps for installing. The manual has them for a reader with a clone, and the site rewrites them for a visitor. */

import manifest from "../../package.json" with { type: "json" };
import { cloneCommands } from "../layout/repository.ts";

/** The packed package, at the root of the site. */
export const TARBALL: string = `${manifest.name}-${manifest.version}.tgz`;

export const OLDEST_NODE: string = manifest.engines.node.replace(">=", "Node ");

/** The path that stands for the clone in the manual. */
const CLONE = "/path/to/goroutine-kit";

const DOWNLOAD = `The package is not on npm yet, so **download [${TARBALL}](../${TARBALL})** and move it into your project's folder.`;

/** Rewrites a document of `docs`. Its comments mark the places, and `repository` is the address to clone, if known. */
export function forVisitors(markdown: string, repository: string | undefined): string {
  const text = markdown
    .replace(/<!-- pack:.*?<!-- end of pack -->/gs, DOWNLOAD)
    .replace(new RegExp(`${CLONE}/\\S+\\.tgz`, "g"), `./${TARBALL}`);
  if (repository === undefined) return text;
  const clone = `The benchmarks need a clone of [the repository](${repository}):\n\n\`\`\`sh\n${cloneCommands(repository)}\n\`\`\``;
  return text
    .replace(/<!-- clone:.*?-->/g, clone)
    .replaceAll(`git+file://${CLONE}`, `git+${repository}.git`);
}
