/** A typedoc plugin that writes the API's part of the search index. It leads to the manual's reference pages where it can. */

import { readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import {
  type Application,
  Comment,
  type DeclarationReflection,
  type Reflection,
  ReflectionKind,
  RendererEvent,
} from "typedoc";
import { anchorOf } from "../../bench/report/document/document.ts";
import { type Entry, INDEX_FILES, indexScript } from "../search/entry.ts";
import { REFERENCE_PAGES } from "./pages.ts";

const EXPORTS =
  ReflectionKind.Module |
  ReflectionKind.Namespace |
  ReflectionKind.Function |
  ReflectionKind.Variable |
  ReflectionKind.ClassOrInterface |
  ReflectionKind.TypeAlias;
const MEMBERS = ReflectionKind.Method | ReflectionKind.Accessor | ReflectionKind.Property;

export function load({ renderer }: Application): void {
  renderer.on(RendererEvent.END, ({ project, outputDirectory }) => {
    const all = project.getReflectionsByKind(EXPORTS | MEMBERS) as DeclarationReflection[];
    const headings = referenceHeadings();
    const entries = all.filter(isListed).flatMap((each): Entry[] => {
      if (!renderer.router?.hasUrl(each)) return [];
      const inManual = headings.get(each.getFullName());
      // The index of the pages already has the exports.
      if (inManual !== undefined && !each.kindOf(MEMBERS)) return [];
      const href = inManual ?? `api/${renderer.router.getFullUrl(each)}`;
      const title = each.kindOf(MEMBERS) ? `${each.parent?.name}.${each.name}` : each.name;
      return [{ href, title, parent: moduleOf(each.parent), area: "API", text: textOf(each) }];
    });
    writeFileSync(join(outputDirectory, basename(INDEX_FILES.api)), indexScript(entries));
  });
}

/** The addresses of the exports and methods on the reference pages, by their full names. */
function referenceHeadings(): Map<string, string> {
  const headings = REFERENCE_PAGES.flatMap(({ name: page, entryPoints }) =>
    [...readFileSync(`docs/${page}.md`, "utf8").matchAll(/^#{3,4} (`(.+)`.*)/gm)].flatMap(
      ([, heading = "", name]) =>
        entryPoints.map(
          (entryPoint) =>
            [`${entryPoint}.${name}`, `guides/${page}.html#${anchorOf(heading)}`] as const,
        ),
    ),
  );
  return new Map(headings);
}

/** Leaves out inherited members, and those of anonymous types. */
function isListed(reflection: DeclarationReflection): boolean {
  if (!reflection.kindOf(MEMBERS)) return true;
  const isOwn = reflection.inheritedFrom === undefined && reflection.name !== "name";
  return isOwn && reflection.parent?.kindOf(ReflectionKind.ClassOrInterface) === true;
}

function moduleOf(reflection: Reflection | undefined): string {
  if (reflection === undefined) return "";
  return reflection.kindOf(ReflectionKind.Module) ? reflection.name : moduleOf(reflection.parent);
}

/** Returns the description without its examples. A function has it on its signatures. */
function textOf(reflection: DeclarationReflection): string {
  const texts = [reflection, ...reflection.getAllSignatures()].map(({ comment }) =>
    Comment.combineDisplayParts(comment?.summary),
  );
  return [...new Set(texts)]
    .join(" ")
    .replace(/```.*?```/gs, "")
    .replace(/\{@link ([^}]*)\}/g, "$1")
    .replace(/\[([^\]]+)\]\(\.\.\/[^)]*\)/g, "$1")
    .replaceAll("`", "")
    .replace(/\s+/g, " ")
    .trim();
}
