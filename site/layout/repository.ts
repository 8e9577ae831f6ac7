/** The address of the repository, which the site shows only if the build knows it. */

import process from "node:process";
import manifest from "../../package.json" with { type: "json" };

/** The field `repository` of a package.json. */
type Declared = string | { readonly url: string } | undefined;

/**
 * Returns the web address that GitHub Actions gives to its jobs, or else that of package.json. The remotes of git are
 * not used, since they may be private, or contain a password.
 *
 * @throws {Error} if the address could not be pasted into a link and a command.
 */
export function repositoryAddress(
  env: NodeJS.ProcessEnv = process.env,
  declared: Declared = (manifest as { repository?: Declared }).repository,
): string | undefined {
  const { GITHUB_SERVER_URL: server, GITHUB_REPOSITORY: name } = env;
  const own = typeof declared === "object" ? declared.url : declared;
  const given = server && name ? `${server}/${name}` : own;
  if (given === undefined) return undefined;
  const address = given.replace(/^git\+|\.git$/g, "");
  if (/^https?:\/\/[\w.:-]+(?:\/[\w.-]+)+$/.test(address)) return address;
  throw new Error(
    `the repository's address must have the form https://HOST/OWNER/NAME, but got "${given}"`,
  );
}

/** Returns the commands that clone the repository and enter the clone, one on each line. */
export function cloneCommands(address: string): string {
  return `git clone ${address}.git\ncd ${address.split("/").at(-1)}`;
}
