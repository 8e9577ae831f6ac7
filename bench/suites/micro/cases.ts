/** The cases of the micro suite, by the names of their rows, such as "async/await-gosched". */

import { slug } from "../../../src/tools/benchmark/report/words.ts";
import { asyncCases } from "./async-cases.ts";
import type { Case } from "./case.ts";
import { floorCases } from "./floor-cases.ts";
import { generatorCases } from "./generator-cases.ts";
import { synchronousCases } from "./synchronous-cases.ts";

const GROUPS = {
  synchronous: synchronousCases,
  async: asyncCases,
  floor: floorCases,
  generator: generatorCases,
};

export const CASES: ReadonlyMap<string, Case> = new Map(
  Object.entries(GROUPS).flatMap(([group, cases]) =>
    cases.map((one) => [`${group}/${slug(one.name)}`, one]),
  ),
);
