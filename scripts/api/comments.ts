// Doc comments as Markdown.

import ts from "typescript-6";

/** A longer text has corner cases, which should not push the options and the example off the screen. */
const MAX_PARAGRAPHS = 4;
const OPENING_PARAGRAPHS = 2;

/** The parts of a comment, as paragraphs. */
export interface Comment {
  readonly text: readonly string[];
  /** Its parameters and errors, as the items of a list. */
  readonly tags: readonly string[];
  readonly examples: readonly string[];
}

export function hasComment(declaration: ts.Declaration): boolean {
  const comment = rawCommentOf(declaration);
  return comment !== "" && !comment.includes("@internal");
}

export function commentOf(declaration: ts.Declaration): Comment {
  const [text = "", ...tags] = `\n${rawCommentOf(declaration)}`
    .replaceAll("```ts\n", "```ts fragment\n")
    .replace(/\{@link (\S+?)\}/g, "`$1`")
    .split("\n@");
  // A function's signature shows how it uses its type parameters.
  const omitted = ts.isFunctionLike(declaration) ? /^(example|typeParam|param at )/ : /^example/;
  return {
    text: text.match(/^```.*?^```|^ *\S.*?(?=\n\n|\n```|\s*$(?!\n))/gms) ?? [],
    tags: tags.filter((tag) => !omitted.test(tag)).map(itemOf),
    examples: tags
      .filter((tag) => tag.startsWith("example"))
      .map((tag) => tag.slice("example".length).trim()),
  };
}

/** Lays out a comment, together with the paragraphs of its function's `options`. */
export function paragraphsOf(comment: Comment, options: readonly string[] = []): string[] {
  const { text, tags, examples } = comment;
  const list = tags.length === 0 ? [] : [tags.join("\n")];
  const cut = text.findIndex((_, i) => i >= OPENING_PARAGRAPHS && !text[i - 1]?.endsWith(":"));
  const isCut = text.length > MAX_PARAGRAPHS && cut !== -1 && options.length + examples.length > 0;
  if (!isCut) return [...text, ...list, ...options, ...examples];
  return [
    ...text.slice(0, cut),
    ...list,
    ...options,
    ...examples,
    "**Details**",
    ...text.slice(cut),
  ];
}

function rawCommentOf(declaration: ts.Declaration): string {
  const comment = ts.getJSDocCommentsAndTags(declaration).findLast(ts.isJSDoc);
  return (comment?.getText() ?? "")
    .replaceAll("\r\n", "\n")
    .replace(/^\/\*\*|\*\/$|^ *\*(?!\/) ?/gm, "")
    .trim();
}

function itemOf(tag: string): string {
  return `- ${tag.replace(/\s+/g, " ").trim()}`
    .replace(/^- (?:param|typeParam) ([\w.]+)/, "- `$1`:")
    .replace(/^- `cancel`:/, "- `cancel`") // its text continues the sentence
    .replace(/^- deprecated/, "- Deprecated.")
    .replace(/\{([A-Z][\w, ]*)\}/g, (_, names: string) => `\`${names.replaceAll(", ", "` or `")}\``)
    .replace(/^- (\w)/, (_, initial: string) => `- ${initial.toUpperCase()}`);
}
