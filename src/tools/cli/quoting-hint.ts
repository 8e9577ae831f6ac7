/**
 * Advice for an invalid command line that PowerShell may have changed. When it calls npm's `.ps1` launcher, it drops
 * `--`, so that npm keeps the options for itself, and it turns the list `3,5` into `3 5`, as one argument or as two.
 */

type Options = Readonly<Record<string, "string" | "boolean">>;
type Environment = Readonly<Record<string, string | undefined>>;

/** Returns lines that show the quoted form, or "" if the arguments that `message` rejects look intact. */
export function quotingHint(
  options: Options,
  args: readonly string[],
  message: string,
  environment: Environment,
): string {
  return separatorHint(options, args, environment) ?? listHint(options, args, message) ?? "";
}

function separatorHint(
  options: Options,
  args: readonly string[],
  environment: Environment,
): string | undefined {
  const script = environment["npm_lifecycle_event"];
  if (script === undefined || script === "npx") return undefined;
  if (args.some((arg) => arg.startsWith("--"))) return undefined;
  // npm sets each option that it does not know to "true", and passes its value on as an argument.
  const kept = Object.keys(options).filter(
    (name) => environment[`npm_config_${name.replaceAll("-", "_")}`] === "true",
  );
  if (kept.length === 0) return undefined;
  const withValue = kept.filter((name) => options[name] === "string");
  // With several values, nothing tells which option each belonged to.
  const value = withValue.length === 1 && args.length === 1 ? asList(args) : "VALUE";
  const flags = kept.map((name) =>
    withValue.includes(name) ? `--${name} '${value}'` : `--${name}`,
  );
  if (args.length > withValue.length) flags.push("...");
  return (
    "npm kept the options for itself, because no -- came before them. In PowerShell, quote the -- and any list:\n" +
    `  npm run ${script} '--' ${flags.join(" ")}\n`
  );
}

function listHint(options: Options, args: readonly string[], message: string): string | undefined {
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
  if (lists.length === 0) return undefined;
  return `If you meant a list, separate it with commas, and quote it in PowerShell: ${lists.join(" ")}\n`;
}

function asList(values: readonly string[]): string {
  return values.join(" ").replaceAll(" ", ",");
}
