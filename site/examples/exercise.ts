/** An exercise as the playground shows it, above the program that it edits. */

import {
  type Example,
  type Exercise,
  needsPreemption,
  type Program,
} from "../../src/tools/cli/examples/catalogue.ts";
import { escapeHtml, inline } from "../layout/layout.ts";

/** Returns the program that the task names. */
export function editedBy({ task }: Exercise, { programs }: Example): Program | undefined {
  return programs.find(({ file }) => task.includes(`\`${file}\``));
}

/** Returns the edit as HTML. guides/markdown.ts has a fuller version, but it depends on this file. */
function editOf({ diff }: Exercise): string {
  const lines = escapeHtml(diff.trimEnd())
    .replace(/^\+.*/gm, "<ins>$&</ins>")
    .replace(/^-.*/gm, "<del>$&</del>");
  return `<pre class="wraps"><code>${lines}</code></pre>`;
}

/** Returns the task and the edit for the playground, with a link back to the answer. */
export function exerciseLesson(
  exercise: Exercise,
  { folder, title }: Example,
): { id: string; html: string } {
  const page = `examples/${folder}.html`;
  const html = `<div><p class="chapter"><a href="${page}">${inline(title)}</a></p><h1>Exercise</h1>
<p>${inline(exercise.task)}</p>
<p>${needsPreemption(exercise) ? "Here, the checkbox stands for <code>--preempt</code>. " : ""}When you have tried it, read <a href="${page}#exercise">the answer</a>.</p></div>
<div class="edit">${editOf(exercise)}</div>`;
  return { id: `exercise-${folder}`, html };
}
