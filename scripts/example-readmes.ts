// A step of `npm run generate`: writes the code and the output into each example's README, and the list of examples.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { citationsIn } from "../site/examples/citations.ts";
import { contentsReadme } from "../site/examples/contents.ts";
import { exampleReadme } from "../site/examples/readme.ts";
import { PAPER_SOURCE } from "../site/paper/paper.ts";
import { readExamples } from "../src/tools/cli/examples/catalogue.ts";
import { stepsOf } from "../src/tools/cli/examples/steps.ts";
import { ROOT, readText } from "../src/tools/root.ts";

const citations = citationsIn(readText(join(ROOT, PAPER_SOURCE)));
for (const example of readExamples()) {
  const file = join(ROOT, "examples", example.folder, "README.md");
  const steps = stepsOf(ROOT, example);
  writeFileSync(file, exampleReadme(readText(file), example, steps, citations.get(example.folder)));
}
writeFileSync(join(ROOT, "examples/README.md"), contentsReadme(readExamples()));
