// The linter's configuration in docs/common-mistakes.md finds the mistakes of that page, and accepts the tutorial.

import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { runNode } from "../run-program.ts";
import { programFolder, root } from "./programs.ts";
import { snippetsOf } from "./snippets.ts";

const read = (page: string): string => readFileSync(join(root, `docs/${page}.md`), "utf8");

const MISTAKES: readonly (readonly [code: string, rule: string])[] = [
  ["kit.chan<number>().send(1);", "no-floating-promises"],
  ["map([1], String, { limit: 1 });", "no-floating-promises"],
  ["export function* f() { kit.recv(kit.chan()); yield 1; }", "no-floating-promises"],
  ["await kit.after(1000);", "await-thenable"],
  ["while (!kit.background().done()) await kit.sleep(1);", "no-unnecessary-condition"],
  ["await kit.sleep(1).finally(new kit.WaitGroup().done);", "unbound-method"],
];

const IMPORTS = `import * as kit from "goroutine-kit";
  import { map } from "goroutine-kit/pipeline";
  export const used = [kit, map];`;

it("reports each mistake by its rule, and nothing else", { timeout: 120_000 }, async () => {
  const folder = programFolder();
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const write = (name: string, text: string): void => writeFileSync(join(folder, name), text);
  write(".oxlintrc.json", /^```jsonc\n(.*?)^```$/ms.exec(read("common-mistakes"))?.[1] ?? "");
  for (const { line, source } of snippetsOf(read("tutorial"))) write(`step-${line}.mts`, source);
  for (const [n, [code]] of MISTAKES.entries()) write(`mistake-${n}.mts`, `${IMPORTS}\n${code}`);

  const oxlint = join(root, "node_modules/oxlint/bin/oxlint");
  const { stdout } = await runNode([oxlint, "--format", "unix"], { cwd: folder });
  const found = stdout.matchAll(/^(\S+?):\d+:\d+: .*\[(\S+)\]$/gm);
  expect(Array.from(found, ([, file, rule]) => `${file} ${rule}`).sort()).toEqual(
    MISTAKES.map(([, rule], n) => `mistake-${n}.mts Error/typescript(${rule})`),
  );
});
