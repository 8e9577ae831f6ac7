/**
 * Advice for a command line that npm or PowerShell has changed. Without a `--`, npm takes a script's options for itself.
 * PowerShell drops an unquoted `--`, and turns the list `3,5` into `3 5`, as one argument or as two.
 */

import process from "node:process";

type Options = Readonly<Record<string, "string" | "boolean">>;

/** npm reads these options as its own flags of one letter, as in `-l -a -n -g`, and so makes other settings. */
const READ_AS_LETTERS: Readonly<Record<string, readonly string[]>> = {
  lang: ["long", "all", "global"],
  small: ["message", "all", "long"],
};

/** A user's .npmrc may set these too. */
const NPM_SETTINGS = ["json", "only", "all", "timeout"];

/** npm turns `--nodes=5` into the setting "5". It turns `--nodes 5` into "true", and passes the 5 on as an argument. */
function npmSetting(name: string): string | undefined {
  return process.env[`npm_config_${name.replaceAll("-", "_")}`];
}

/** Returns the corrected command if npm has taken any of the options. It is not certain if an .npmrc may be the cause. */
export function forgottenSeparator(
  options: Options,
  args: readonly string[],
): { readonly hint: string; readonly isCertain: boolean } | undefined {
  const script = process.env["npm_lifecycle_event"];
  if (script === undefined || script === "npx") return undefined;
  const isSet = (name: string): boolean => npmSetting(name) !== undefined;
  // A script may pass an option on, as in `--seed $npm_config_seed`.
  const given = args.map((arg) => arg.split("=")[0]);
  const names = Object.keys(options).filter((name) => !given.includes(`--${name}`));
  const spelled = names.filter((name) => READ_AS_LETTERS[name]?.every(isSet));
  const mayBeTyped = spelled.length === 0 && !args.some((arg) => arg.startsWith("--"));
  const taken = names.filter((name) =>
    NPM_SETTINGS.includes(name)
      ? mayBeTyped && npmSetting(name) === "true"
      : isSet(name) || spelled.includes(name),
  );
  if (taken.length === 0) return undefined;
  const detached = taken.filter(
    (name) => options[name] === "string" && (npmSetting(name) ?? "true") === "true",
  );
  // With several arguments, nothing tells which option each belonged to.
  const guess = detached.length === 1 && args.length === 1 ? asList(args) : "VALUE";
  const corrected = (quote: string): string => {
    const flags = taken.map((name) => {
      const value = detached.includes(name) ? guess : npmSetting(name);
      return options[name] === "string" ? `--${name} ${quote}${value}${quote}` : `--${name}`;
    });
    return `npm run ${script} ${quote}--${quote} ${flags.join(" ")}${args.length > detached.length ? " ..." : ""}`;
  };
  return {
    hint: `npm took --${taken.join(", --")} for itself. Put -- before the options:\n  ${corrected("")}\n  in PowerShell: ${corrected("'")}\n`,
    isCertain: taken.some((name) => !NPM_SETTINGS.includes(name)),
  };
}

/** Returns a line that shows the quoted form, or "" if the arguments that `message` rejects look intact. */
export function listHint(options: Options, args: readonly string[], message: string): string {
  const lists = args.flatMap((flag, index) => {
    if (!flag.startsWith("--") || options[flag.slice(2)] !== "string") return [];
    const end = args.findIndex((arg, other) => other > index && arg.startsWith("-"));
    const values = args.slice(index + 1, end === -1 ? undefined : end);
    const words = values.join(" ").split(" ");
    // A file name is not part of a list: `--seed 7 my-raft.ts`.
    const isList =
      words.length > 1 && words.every((word) => /^[^,]+$/.test(word) && !/\.[a-z]/i.test(word));
    const suspect = values[1] ?? values[0] ?? "";
    return isList && message.includes(suspect) ? [`${flag} '${asList(values)}'`] : [];
  });
  if (lists.length === 0) return "";
  return `If you meant a list, separate it with commas, and quote it in PowerShell: ${lists.join(" ")}\n`;
}

function asList(values: readonly string[]): string {
  return values.join(" ").replaceAll(" ", ",");
}
