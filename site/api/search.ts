/** A typedoc plugin that writes the API's part of the search index. */

import { writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import {
  type Application,
  Comment,
  type DeclarationReflection,
  type Reflection,
  ReflectionKind,
  RendererEvent,
} from "typedoc";
import { type Entry, INDEX_FILES, indexScript } from "../search/entry.ts";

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
    const entries = all.filter(isListed).flatMap((each): Entry[] => {
      if (!renderer.router?.hasUrl(each)) return [];
      const href = `api/${renderer.router.getFullUrl(each)}`;
      const title = each.kindOf(MEMBERS) ? `${each.parent?.name}.${each.name}` : each.name;
      return [{ href, title, parent: moduleOf(each.parent), area: "API", text: textOf(each) }];
    });
    writeFileSync(join(outputDirectory, basename(INDEX_FILES.api)), indexScript(entries));
  });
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
    .replaceAll("`", "")
    .replace(/\s+/g, " ")
    .trim();
}
