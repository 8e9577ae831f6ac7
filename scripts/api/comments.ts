// Doc comments as Markdown.

import ts from "typescript-6";
import { withSectionLinks } from "../../site/api/sections.ts";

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
  const [text = "", ...tags] =
    `\n${withSectionLinks(rawCommentOf(declaration), (page) => `${page}.md`)}`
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
  return [...text, ...examples, ...list, ...options];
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
    .replace(
      /\{([A-Z][\w, ]*)\}/g,
      (_, names: string) => `\`${names.replace(/, (?=\w+$)/, "` or `").replaceAll(", ", "`, `")}\``,
    )
    .replace(/^- (\w)/, (_, initial: string) => `- ${initial.toUpperCase()}`);
}
