/** Without a `--`, npm takes a script's options for itself, and passes them on only as settings in the environment. */

import process from "node:process";

/** These are npm's own settings too, so a user's .npmrc may have set them. */
const NPM_SETTINGS = ["json", "only", "all", "timeout"];

/** Returns those of a command's options that npm has taken. */
export function takenByNpm(options: readonly string[], args: readonly string[]): readonly string[] {
  if ((process.env["npm_lifecycle_event"] ?? "npx") === "npx") return [];
  // A script may pass an option on, as in `--seed $npm_config_seed`.
  const given = args.map((arg) => arg.split("=")[0]);
  return options.filter((name) => {
    if (given.includes(`--${name}`) || NPM_SETTINGS.includes(name)) return false;
    // npm reads --lang as its flags -l -a -n -g.
    return isSet(name) || (name === "lang" && ["long", "all", "global"].every(isSet));
  });
}

function isSet(setting: string): boolean {
  return process.env[`npm_config_${setting.replaceAll("-", "_")}`] !== undefined;
}
