// Adapts typedoc to this project: documents common members in one place, omits internal ones, documents
// object types as a whole, gives modules the names that users import, and groups their exports by topic.

import { readFileSync } from "node:fs";
import {
  Comment,
  CommentTag,
  Converter,
  ReferenceType,
  ReflectionGroup,
  ReflectionKind,
} from "typedoc";

/** Members that the language, or the documentation of their class, already explains. */
const SAME_EVERYWHERE = new Map([
  ["[asyncDispose]", "Called by `await using` at the end of its block."],
  ["[dispose]", "Called by `using` at the end of its block."],
  ["[asyncIterator]", "Returns the iterator for `for await`."],
  ["[iterator]", "Returns the iterator for `yield*`."],
  ["toString", "Returns its name in dumps and messages."],
  ["name", "The name of the class."],
]);

/** Internal members, whose names are symbols. */
const OWN = /^\[([A-Z_]+|parked)\]$/;

/** The entry points of the package by typedoc's name, each with its import path and source. */
const ENTRY_POINTS = new Map(
  Object.entries(readJson("package.json").exports)
    .filter(([, target]) => target.default !== undefined)
    .map(([subpath, target]) => {
      const path = target.default.replace(/^\.\/dist\/modules\/|\.js$/g, "");
      const entry = { name: `goroutine-kit${subpath.slice(1)}`, source: `src/${path}.ts` };
      return [path.replace(/\/index$/, ""), entry];
    }),
);

const TOPICS = readJson("scripts/api/topics.json");

function readJson(path) {
  return JSON.parse(readFileSync(path, "utf8"));
}

/** @param {import("typedoc").Application} app */
export function load(app) {
  app.converter.on(Converter.EVENT_BEGIN, ({ programs }) => {
    for (const program of programs) hideSignatureTypes(program.getTypeChecker());
  });
  app.converter.on(Converter.EVENT_RESOLVE_BEGIN, ({ project }) => {
    const all = Object.values(project.reflections);
    for (const module of all.filter((each) => each.kindOf(ReflectionKind.Module))) {
      const { name, source } = ENTRY_POINTS.get(module.name);
      module.name = name;
      module.comment = new Comment([{ kind: "text", text: introductionOf(source) }]);
    }
    for (const reflection of all.filter(isInternal)) {
      project.removeReflection(reflection);
    }
    // Functions are documented by their signatures. This is the comment above an `export { ... }`.
    for (const reflection of all.filter((each) => each.kindOf(ReflectionKind.Function))) {
      delete reflection.comment;
    }
    for (const { comment } of all) if (comment !== undefined) moveExamplesUp(comment);
    for (const { comment } of all) if (comment !== undefined) completeSummary(comment);
    for (const { comment } of all) if (comment !== undefined) listErrors(comment);
    for (const reflection of all) {
      const text = SAME_EVERYWHERE.get(reflection.name);
      const told = reflection.signatures ?? [reflection];
      for (const each of text === undefined ? [] : told) {
        each.comment ??= new Comment([{ kind: "text", text }]);
      }
    }
  });
  app.converter.on(Converter.EVENT_RESOLVE_END, ({ project }) => {
    const within = Object.values(project.reflections)
      .filter((each) => each.parent?.name === "__type" && each.kindOf(ReflectionKind.Property))
      .filter((each) => !each.hasComment() && !isOfParameter(each))
      .map((reflection) => reflection.getFriendlyFullName());
    app.options.setValue("intentionallyNotDocumented", [...new Set(within)]);
    // A destructured parameter has no name, so use the last word of its type's name.
    const unnamed = Object.values(project.reflections).filter(
      ({ name }) => name === "__namedParameters",
    );
    for (const parameter of unnamed) {
      parameter.name = /[A-Z][a-z]*$/.exec(parameter.type.name)?.[0].toLowerCase() ?? "options";
    }
  });
  app.converter.on(Converter.EVENT_END, ({ project }) => {
    for (const [name, topics] of Object.entries(TOPICS))
      groupByTopic(project.getChildByName([name]), topics);
    nameCases(project, project.getChildByName(["goroutine-kit", "Cases"]));
  });
}

/**
 * Hides the types that are exported only for the compiler; see scripts/api/signature-types.ts. Removing them afterwards
 * would be too late, since typedoc documents a type in the first module that exports it.
 */
function hideSignatureTypes(checker) {
  const { getExportsOfModule } = checker;
  const isShown = ({ declarations: [first] = [] }) =>
    !first
      ?.getSourceFile()
      .text.slice(0, first.end)
      .includes("/** Types that these signatures mention.");
  checker.getExportsOfModule = (module) => getExportsOfModule(module).filter(isShown);
}

/** Puts examples right below the description, instead of below all parameters and errors. */
function moveExamplesUp(comment) {
  for (const { content } of comment.getTags("@example")) {
    comment.summary.push({ kind: "text", text: "\n\n" }, ...content);
  }
  comment.removeTags("@example");
}

/** A list shows only the first paragraph. If that introduces an example, it ends there with a full stop. */
function completeSummary(comment) {
  const parts = Comment.cloneDisplayParts(comment.getShortSummary(true));
  const last = parts.at(-1);
  if (!/:\s*$/.test(last?.text)) return;
  last.text = last.text.replace(/:\s*$/, ".");
  comment.blockTags.push(new CommentTag("@summary", parts));
}

/** Merges the `@throws` tags, each of which would get a heading, into one list. An item begins with the error's class. */
function listErrors(comment) {
  const [first, ...others] = comment.getTags("@throws");
  if (first === undefined) return;
  first.content = [first, ...others].flatMap(({ typeAnnotation, content }) => {
    const name = typeAnnotation?.slice(1, -1).replaceAll(", ", "` or `");
    return [{ kind: "text", text: name ? `\n- \`${name}\` ` : "\n- " }, ...content];
  });
  delete first.typeAnnotation;
  comment.blockTags = comment.blockTags.filter((tag) => !others.includes(tag));
}

/** Replaces the groups by kind. Only options and errors have no topic; `npm run docs:api` checks that. */
function groupByTopic(module, topics) {
  const listed = Object.values(topics).flat();
  const others = module.children.map(({ name }) => name).filter((name) => !listed.includes(name));
  const all = Object.entries({ ...topics, "Options and errors": others });
  module.groups = all
    .filter(([, names]) => names.length > 0)
    .map(([title, names]) => {
      const group = new ReflectionGroup(title, module);
      group.children = names.flatMap((name) =>
        module.children.filter((each) => each.name === name),
      );
      return group;
    });
  module.children = module.groups.flatMap(({ children }) => children);
  module.childrenIncludingDocuments = module.children;
}

/** Shows the constraint of a select as `Cases`, which typedoc would expand to a dozen lines. */
function nameCases(project, cases) {
  for (const { name, typeParameters } of project.getReflectionsByKind(
    ReflectionKind.CallSignature,
  )) {
    if (name !== "select" && name !== "trySelect") continue;
    for (const parameter of typeParameters ?? []) {
      parameter.type = ReferenceType.createResolvedReference("Cases", cases, project);
    }
  }
}

function isInternal(reflection) {
  return OWN.test(reflection.name);
}

/** Returns the first paragraph of a file's opening comment. The others are for maintainers. */
function introductionOf(file) {
  const [, comment] = /^\/\*\*(.*?)\*\//s.exec(readFileSync(file, "utf8"));
  return comment
    .replace(/^ *\* ?/gm, "")
    .trim()
    .split("\n\n")[0];
}

/** The function's documentation covers the properties of its parameters. */
function isOfParameter(reflection) {
  for (let each = reflection; each !== undefined; each = each.parent) {
    if (each.kindOf(ReflectionKind.Parameter)) return true;
  }
  return false;
}
