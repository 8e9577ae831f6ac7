/** The cases of the micro suite, by the names of their rows, such as "async/await-gosched". */

import { slug } from "../../../src/tools/benchmark/report/words.ts";
import { asyncCases } from "./async-cases.ts";
import type { Case } from "./case.ts";
import { generatorCases } from "./generator-cases.ts";
import { synchronousCases } from "./synchronous-cases.ts";

const GROUPS = {
  synchronous: synchronousCases,
  async: asyncCases,
  generator: generatorCases,
};

export const CASES: ReadonlyMap<string, { title: string; run: Case }> = new Map(
  Object.entries(GROUPS).flatMap(([group, cases]) =>
    Object.entries(cases).map(([title, run]) => [`${group}/${slug(title)}`, { title, run }]),
  ),
);
