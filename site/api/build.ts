/** Builds the API documentation with typedoc, into the folder `api` of the site. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import process from "node:process";

/** True if typedoc succeeded; its messages go to the standard streams. */
export async function buildApi(root: string, folder: string): Promise<boolean> {
  const typedoc = spawn(
    process.execPath,
    [
      ...["--import", "./site/api/typescript-6.mjs", "--import", "tsx"],
      "node_modules/typedoc/bin/typedoc",
      ...["--out", join(folder, "api"), "--cleanOutputDir", "false"],
      ...["--plugin", "./site/api/typedoc-plugin.mjs", "--plugin", "./site/api/frame.ts"],
      ...["--plugin", "./site/api/search.ts"],
      ...["--readme", "site/api/README.md", "--hideGenerator", "--logLevel", "Warn"],
      // The README links to pages of the site, which are not files beside it.
      ...["--validation.invalidPath", "false"],
    ],
    { cwd: root, stdio: "inherit" },
  );
  const [status] = (await once(typedoc, "exit")) as [number | null];
  return status === 0;
}
