// The shell commands in a Markdown page, and the reasons why one would fail when pasted at a prompt.

import { marked } from "marked";

const SHELLS = /^(sh|bash|zsh|shell)\b/;
/** The start of a command outside a block that is marked as a shell's. */
const PROGRAM = /^(\$ )?(npm|npx|node|pnpm|yarn|bun|deno|tsx|esbuild|python3|git|curl|openssl) /;

/** Returns the commands of a page: in blocks for a shell, in unmarked blocks, and in the text. */
export function commandsOf(page: string): string[] {
  const commands: string[] = [];
  const linesOf = (text: string) => text.split(/(?<!\\)\n/).filter((line) => line !== "");
  // oxlint-disable-next-line typescript/no-floating-promises -- the callback returns no promises.
  marked.walkTokens(marked.lexer(page), (token) => {
    if (token.type !== "code" && token.type !== "codespan") return;
    const { text, lang = "" } = token as { text: string; lang?: string };
    if (SHELLS.test(lang)) commands.push(...linesOf(text));
    else if (lang === "" || lang === "console")
      commands.push(...linesOf(text).filter((line) => PROGRAM.test(line)));
  });
  return commands;
}

type Rule = readonly [pattern: RegExp, fault: string];

/** These apply to what is outside quotes. */
const ZSH_RULES: readonly Rule[] = [
  [/^\$ /, "the prompt is pasted too"],
  [/(^|\s)#/, "# starts no comment at a prompt"],
  [/\S {2,}[^\s#]/, "the description becomes arguments"],
  [/[*?]|\[\S/, "a pattern that matches no file is an error"],
  [/(^|\s)=\w/, "=name is replaced by the path of a program"],
  [/<\w[^<>]*\w>/, "the placeholder is a redirection"],
  [/\w&\w/, "& ends the command"],
  [/(?<![$<])\(\w/, "parentheses are a pattern or a subshell"],
  [/['"`]/, "a quote is not closed"],
];

const CMD_RULES: readonly Rule[] = [
  [/['`]/, "only double quotes quote"],
  [/\$|(^|\s)~/, "$ and ~ are not expanded"],
  [/\\\n/, "a backslash does not continue the line"],
  [/;/, "a semicolon does not separate commands"],
  [/[%^]/, "% and ^ are special"],
  [/(^|&& )(export |\w+=)/, "variables are set with set"],
  [/(^|&& )(\.\/|(cat|cp|ls|mv|rm|source) )/, "the program is not found"],
];

function broken(rules: readonly Rule[], text: string): string[] {
  return rules.filter(([pattern]) => pattern.test(text)).map(([, fault]) => fault);
}

/** Returns the faults of a command in zsh with its default options, as on macOS. */
export function faultsInZsh(command: string): string[] {
  const joined = command.replace(/ *\\\n */g, " ");
  const faults = broken(ZSH_RULES, joined.replace(/'[^']*'|"[^"]*"|\\./g, "_"));
  // Double quotes do not prevent this one.
  if (/![^\s=]/.test(joined.replace(/'[^']*'|\\./g, "_"))) faults.push("! recalls a command");
  return faults;
}

/** Returns the further faults of a command in cmd.exe. */
export function faultsInCmd(command: string): string[] {
  return broken(CMD_RULES, command);
}
