/**
 * Finds the variables to which a module's source assigns its portable functions, so that outline.ts can follow a function
 * that has moved. This is not a parser: it only matches brackets, and looks at the code in front of each call whose first
 * argument is `import.meta.url` or `__filename`, or a constant that holds it.
 */

/** A call that may declare a function. */
export interface CallSite {
  /** For example `resize`, or `jobs resize` for a property of `jobs`. It is empty if the result is not assigned. */
  readonly variable: string;
  /** True if it calls `parallel` or `portable` by that name. */
  readonly isDirect: boolean;
  /** True if there is no space after its first argument, or the called name has at most two letters. */
  readonly isMinified: boolean;
  /** The source of its arguments, if the function is the result of a call such as `timed(() => {})`. */
  readonly wrapped: string | undefined;
  /** The name of its function literal, if a helper returns the call. Whatever is passed to that helper gets this name. */
  readonly wrapperName: string | undefined;
  /** Identifies the enclosing block or function body. */
  readonly block: number;
}

/** An open bracket. */
interface Level {
  readonly start: number;
  /** The start of the enclosing block or function body. */
  readonly block: number;
  /** The current statement so far, without comments and the contents of closed brackets. */
  code: string;
}

const COMMENT = /\/\/.*|\/\*[\s\S]*?\*\//;
const STRING = /"[^"\\\n]*(?:\\.[^"\\\n]*)*"|'[^'\\\n]*(?:\\.[^'\\\n]*)*'/;
const FLAT_TEMPLATE = /`[^`\\]*(?:\\[\s\S][^`\\]*)*`/;
/** A template literal that may have others in its placeholders. */
const TEMPLATE = /`(?:[^`\\$]|\\[\s\S]|\$(?!\{)|\$\{(?:[^`{}]|`[^`]*`|\{[^{}]*\})*\})*`/;
const REGEXP = /\/(?<=(?:[(,=:!&|?[]|=>|return)\s*\/)(?:\\.|\[(?:\\.|[^\]\\\n])*\]|[^/\\[\n])+\//;
/** Compilers write `(0, kit.parallel)(...)`. */
const INDIRECT = /\(0, ?[\w$.]+\)/;
const STRUCTURE = /[()[\]{};]|\b(?:const|let|var|static)\s/;
const TOKEN = new RegExp(
  `(${COMMENT.source})|${STRING.source}|${TEMPLATE.source}|${FLAT_TEMPLATE.source}|${REGEXP.source}|${INDIRECT.source}|(${STRUCTURE.source})`,
  "g",
);

const NAME = String.raw`[\w$#.\x80-\xff]+`;
const TYPE = "(?:[^=]|=>)*";
/** The function and the type arguments of a call, if the code ends with one. */
const CALLEE = String.raw`\s*(?:(?:${NAME}|${INDIRECT.source})(?:<${TYPE}>)?\s*)?$`;
/** `const name: Type =`, `name =`, `name:` or `export default`. */
const TARGET = new RegExp(
  String.raw`(?:^(?:const|let|var|static)\s+(?:readonly )?(${NAME})\s*:${TYPE}=|(${NAME})["']?\s*[=:]|export (default))${CALLEE}`,
);
const ARROW = new RegExp(`=>${CALLEE}`);
const DIRECT = new RegExp(String.raw`\b(?:parallel|portable)[\d$]*\)?(?:<${TYPE}>)?\s*$`);
const ALIAS = /(?<=\b(?:const|var) )\w+(?= = (?:import\.meta\.url|__filename)[;\r\n])/g;
const WRAPPED = new RegExp(
  String.raw`,\s*(?!async\b|function\b)(?:${NAME}|${INDIRECT.source})[(<]`,
);
const NAMED_LITERAL = /^[^,]*,\s*(?:async\s+)?function[\s*]+([\w$]+)/;
const BEFORE_OBJECT = /(?:^|[=:,]|export default)\s*$/;

/** Limits the work for a bundle whose statements are very long. */
const MAX_CODE = 400;

/** Returns the calls in `source` that may declare functions. */
export function callSitesIn(source: string): CallSite[] {
  const names = ["import.meta.url", "__filename", ...(source.match(ALIAS) ?? [])];
  const ownModule = new RegExp(String.raw`^\s*(?:${names.join("|")})\s*,`);
  const sites: CallSite[] = [];
  const outer: Level[] = [];
  let level: Level = { start: 0, block: 0, code: "" };
  let end = 0;
  for (const { 0: token, 1: comment, 2: structure, index } of source.matchAll(TOKEN)) {
    level.code += source.slice(end, index);
    if (level.code.length > MAX_CODE && !ownModule.test(level.code))
      level.code = level.code.slice(-MAX_CODE);
    end = index + token.length;
    if (structure === undefined) level.code += comment === undefined ? token : " ";
    else if ("([{".includes(token)) {
      outer.push(level);
      const isBlock = token === "{" && !BEFORE_OBJECT.test(level.code);
      level = { start: end, block: isBlock ? end : level.block, code: "" };
    } else if (")]}".includes(token)) {
      if (token === ")" && ownModule.test(level.code))
        sites.push(siteOf(outer, level, source.slice(level.start, index)));
      level = outer.pop() ?? level;
      level.code += "()";
    } else level.code = token;
  }
  return sites;
}

function siteOf(outer: readonly Level[], args: Level, sourceOfArgs: string): CallSite {
  const statement = outer.filter(({ block }) => block === args.block).map(({ code }) => code);
  const targets = statement.flatMap((code) => TARGET.exec(code)?.slice(1).join("") ?? []);
  const callee = statement.at(-1) ?? "";
  const isInArrow = statement.some((code) => ARROW.test(code));
  const isReturned = targets.length === 0 && (isInArrow || /\breturn\b/.test(statement[0] ?? ""));
  return {
    variable: targets.join(" ").replace(/^(?:module\.)?exports[. ]/, ""),
    isDirect: DIRECT.test(callee),
    isMinified: /^[^,]*,\S/.test(args.code) || /[\s=][\w$]{1,2}$/.test(callee),
    wrapped: WRAPPED.test(args.code) ? sourceOfArgs : undefined,
    wrapperName: isReturned ? NAMED_LITERAL.exec(args.code)?.[1] : undefined,
    block: isInArrow ? args.start : args.block,
  };
}

/**
 * Returns the site of each of a module's `count` declarations, in order. Returns none unless each site has evidently run
 * once and in turn, which a helper, a loop or a condition rules out.
 */
export function matchSites(sites: readonly CallSite[], count: number): readonly CallSite[] {
  const fits = (list: readonly CallSite[]): boolean =>
    list.length === count && list.every(({ block }) => block === list[0]?.block);
  return [sites.filter(({ isDirect }) => isDirect), sites].find(fits) ?? [];
}
