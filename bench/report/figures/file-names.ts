/** The names of the files of charts and profiles. */

import { slug } from "../../../src/tools/benchmark/report/words.ts";

/** Returns a `slug` that numbers repeated results, since texts such as "c++" and "c#" must not share a file. */
export function uniqueSlugs(): (text: string) => string {
  const counts = new Map<string, number>();
  return (text) => {
    const name = slug(text);
    const count = (counts.get(name) ?? 0) + 1;
    counts.set(name, count);
    return count === 1 ? name : `${name}--${count}`;
  };
}
