// The clusters page quotes lines of the sources. This test reports a changed line faster than a build of the site.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { nodeCode } from "../../site/live/node-code.ts";
import { root } from "./sources.ts";

describe("the clusters page", () => {
  it("finds the lines that it quotes from both Rafts", () => {
    const code = nodeCode((path) => readFileSync(join(root, path), "utf8"));
    expect(code.moreCases).toBeGreaterThan(0);
    expect(code.goroutines.length).toBeGreaterThan(0);
    expect(code.threads.length).toBeGreaterThan(0);
  });

  it("names a quoted line that no longer exists", () => {
    expect(() => nodeCode(() => "")).toThrow(/has no `.*`: name another line in site\/live/);
  });
});
