/**
 * Finds the variables to which a module's source assigns its portable functions, so that outline.ts
 * can follow a function that has moved. This is not a parser: it only matches brackets, and looks
 * at the code in front of each call whose first argument is `import.meta.url` or `__filename`, or a
 * constant that holds it.
 */

/** A call that may declare a function. */
export interface CallSite {
  /**
   * For example `resize`, or `jobs resize` for a property of `jobs`. It is empty if the result is
   * not assigned, or only within a helper.
   */
  readonly variable: string;
  /** True if it calls `parallel` or `portable` by that name. */
  readonly isDirect: boolean;
  /** True if there is no space after its first argument, or the called name has at most two letters. */
  readonly isMinified: boolean;
  /** The source of its arguments, if a call such as `timed(() => {})` or an unknown callee may wrap the function. */
  readonly wrapped: string | undefined;
  /** Identifies the enclosing block or function body. */
  readonly block: number;
}

/** A call with the code around it, which is too long to publish. */
export interface FoundSite extends CallSite {
  /** The source of the enclosing helper or loop up to here, if that declares one function of its own making. */
  readonly helper: string | undefined;
  /** True if a loop or a function that takes values encloses it. */
  readonly isInScope: boolean;
  /** Its statement so far and its arguments, without the contents of other brackets. */
  readonly code: string;
}

export interface Search {
  readonly sites: readonly FoundSite[];
  /** The code outside of all loops and functions that take values, without comments. */
  readonly outerCode: string;
}

/** An open bracket. */
interface Level {
  readonly start: number;
  /** The start of the enclosing block or function body. */
  readonly block: number;
  /** The start of the outermost enclosing loop or function that takes values, if there is one. */
  readonly scope: number | undefined;
  /** The current statement so far, without comments and the contents of closed brackets. */
  code: string;
  /** The code in the last round brackets of that statement, which may be parameters. */
  header: string;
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
const BY_NAME = /^[^,]*,\s*(\w+)\s*(?:,|$)/;
/** The parameters of the function in which a bundler encloses a module. */
const OF_MODULE = /exports|\bmodule\b|webpack/;
const ARROW_BODY = /=>[^,]*/g;
const BEFORE_OBJECT = /(?:^|[=:,]|export default)\s*$/;

/** Limits the work for a bundle whose statements are very long. */
const MAX_CODE = 400;

export function withoutComments(source: string): string {
  return source.replace(TOKEN, (token, comment) => (comment === undefined ? token : " "));
}

/** Finds the calls in `source` that may declare functions. */
export function search(source: string): Search {
  const names = ["import.meta.url", "__filename", ...(source.match(ALIAS) ?? [])];
  const ownModule = new RegExp(String.raw`^\s*(?:${names.join("|")})\s*,`);
  const sites: FoundSite[] = [];
  const outer: Level[] = [];
  let level: Level = { start: 0, block: 0, scope: undefined, code: "", header: "" };
  let outerCode = "";
  let end = 0;
  const endStatement = (): void => {
    if (level.scope === undefined) outerCode += ` ${level.code.replace(ARROW_BODY, "")}`;
  };
  for (const { 0: token, 1: comment, 2: structure, index } of source.matchAll(TOKEN)) {
    level.code += source.slice(end, index);
    if (level.code.length > 2 * MAX_CODE && !ownModule.test(level.code)) {
      endStatement();
      level.code = level.code.slice(-MAX_CODE);
    }
    end = index + token.length;
    if (structure === undefined) level.code += comment === undefined ? token : " ";
    else if ("([{".includes(token)) {
      outer.push(level);
      level = levelWithin(level, token, end);
    } else if (")]}".includes(token)) {
      if (token === ")" && ownModule.test(level.code))
        sites.push(siteOf(outer, level, source.slice(0, index)));
      endStatement();
      const { code } = level;
      level = outer.pop() ?? level;
      level.code += "()";
      if (token === ")") level.header = code.trim();
    } else {
      endStatement();
      level.code = token;
      level.header = "";
    }
  }
  endStatement();
  return { sites: sites.map((site) => amongOthers(site, sites)), outerCode };
}

function levelWithin(parent: Level, bracket: string, start: number): Level {
  const isBlock = bracket === "{" && !BEFORE_OBJECT.test(parent.code);
  const scope = parent.scope ?? (takesValues(parent, isBlock) ? start : undefined);
  return { start, block: isBlock ? start : parent.block, scope, code: "", header: "" };
}

/** Reports whether the code that follows belongs to a loop, or to a function with parameters. */
function takesValues({ code, header }: Level, isBlock: boolean): boolean {
  if (OF_MODULE.test(header)) return false;
  if (/=>[^,]*$/.test(code)) return header !== "" || !/\(\)\s*=>[^,]*$/.test(code);
  return isBlock ? header !== "" && !/\bif\s*\(\)\s*$/.test(code) : /\bfor\s*\(\)/.test(code);
}

/** @param source the module up to the end of the call. */
function siteOf(outer: readonly Level[], args: Level, source: string): FoundSite {
  const statement = outer.filter(({ block }) => block === args.block).map(({ code }) => code);
  const targets = statement.flatMap((code) => TARGET.exec(code)?.slice(1).join("") ?? []);
  const callee = statement.at(-1) ?? "";
  const isDirect = DIRECT.test(callee);
  const scope = args.scope === undefined ? undefined : source.slice(args.scope);
  return {
    variable: targets.join(" ").replace(/^(?:module\.)?exports[. ]/, ""),
    isDirect,
    isMinified: /^[^,]*,\S/.test(args.code) || /[\s=][\w$]{1,2}$/.test(callee),
    wrapped: !isDirect || WRAPPED.test(args.code) ? source.slice(args.start) : undefined,
    helper: scope !== undefined && makesFunction(scope, args.code) ? scope : undefined,
    isInScope: scope !== undefined,
    code: `${callee}() ${args.code}`,
    block: statement.some((code) => ARROW.test(code)) ? args.start : args.block,
  };
}

/**
 * Reports whether `scope` makes the function that it declares with `args`, instead of passing on
 * one that it was given.
 */
function makesFunction(scope: string, args: string): boolean {
  const name = BY_NAME.exec(args)?.[1];
  if (name === undefined) return true;
  return new RegExp(String.raw`\bfunction[\s*]+${name}\b|\b${name}\s*[=:]`).test(scope);
}

/**
 * The variable in a helper is the same for every function that it declares, so it does not count. But a function that
 * declares several others is their factory, and not a helper that each of them calls.
 */
function amongOthers(site: FoundSite, sites: readonly FoundSite[]): FoundSite {
  if (!site.isInScope) return site;
  const isInFactory = sites.some((other) => other !== site && other.block === site.block);
  return isInFactory ? { ...site, helper: undefined } : { ...site, variable: "" };
}

/**
 * Returns the site of each of a module's `count` declarations, in order. Returns none unless each
 * site has evidently run once and in turn, which a helper, a loop or a condition rules out.
 */
export function matchSites(sites: readonly CallSite[], count: number): readonly CallSite[] {
  const fits = (list: readonly CallSite[]): boolean =>
    list.length === count && list.every(({ block }) => block === list[0]?.block);
  return [sites.filter(({ isDirect }) => isDirect), sites].find(fits) ?? [];
}
