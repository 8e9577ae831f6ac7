// docs/api.md is up to date, and has every export of the main entry point.

import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { referenceOf } from "../../scripts/api/reference.ts";
import * as kit from "../../src/index.ts";
import { ROOT, readText } from "../../src/tools/root.ts";

const page = readText(join(ROOT, "docs/api.md"));

describe("docs/api.md", () => {
  it("matches the sources", { timeout: 120_000 }, () => {
    expect(page, "run: npm run generate").toBe(referenceOf(ROOT));
  });

  it("has a heading or a row for every export", () => {
    const isListed = (name: string) => new RegExp(`^(###|\\|) \`${name}[.\`]`, "m").test(page);
    expect(Object.keys(kit).filter((name) => !isListed(name))).toEqual([]);
  });
});
