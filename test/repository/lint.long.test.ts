// The linter reports blocking calls that are not awaited, with the settings of this repository.

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { runSync } from "../run-program.ts";
import { root } from "./sources.ts";

interface Diagnostic {
  readonly code: string;
  readonly filename: string;
}

const snippets = [
  {
    mistake: "a send that is not awaited",
    body: "ch.send(1);",
    codes: ["typescript(no-floating-promises)"],
  },
  {
    mistake: "a receive that is not awaited",
    body: "ch.recv();",
    codes: ["typescript(no-floating-promises)"],
  },
  {
    mistake: "a promise discarded with void",
    body: "void ch.recv();",
    codes: ["typescript(no-floating-promises)"],
  },
  {
    mistake: "a select that is not awaited",
    body: "select({ got: recv(ch) });",
    codes: ["typescript(no-floating-promises)"],
  },
  {
    mistake: "an operation without yield*",
    body: "recv(ch);",
    codes: ["typescript(no-floating-promises)"],
  },
  {
    mistake: "a lock that is not awaited",
    body: "new Mutex().lock();",
    codes: ["typescript(no-floating-promises)"],
  },
  {
    mistake: "an await of a value that is not a promise",
    body: "await ch.tryRecv();",
    codes: ["typescript(await-thenable)"],
  },
  {
    mistake: "an await of a channel",
    body: "await after(1000); await background().done();",
    codes: ["typescript(await-thenable)", "typescript(await-thenable)"],
  },
  {
    mistake: "a promise used as a condition",
    body: "if (ch.recv()) return;",
    codes: ["typescript(no-misused-promises)"],
  },
  {
    mistake: "nothing if blocking calls are awaited",
    body: "await ch.send(1); await ch.recv(); await select({ got: recv(ch) }); await new Mutex().lock();",
    codes: [],
  },
];

const folder = mkdtempSync(join(tmpdir(), "goroutine-kit-lint-"));
const fileOf = (index: number) => join(folder, `snippet-${index}.ts`);
let diagnostics: readonly Diagnostic[] = [];

beforeAll(() => {
  const settings = {
    extends: join(root, "tsconfig.base.json"),
    compilerOptions: { noEmit: true, allowImportingTsExtensions: true, types: [] },
  };
  writeFileSync(join(folder, "tsconfig.json"), JSON.stringify(settings));
  snippets.forEach(({ body }, index) => {
    const text = `import { after, background, chan, Mutex, recv, select } from ${JSON.stringify(join(root, "src/index.ts"))};
const ch = chan<number>();
export async function snippet(): Promise<void> { ${body} }
void [after, background, Mutex, recv, select];
`;
    writeFileSync(fileOf(index), text);
  });
  const config = join(root, ".oxlintrc.json");
  const bin = join(root, "node_modules/oxlint/bin/oxlint");
  const run = runSync(process.execPath, [bin, "--format", "json", "-c", config, folder], {
    cwd: folder,
  });
  diagnostics = (JSON.parse(run.stdout) as { diagnostics: Diagnostic[] }).diagnostics;
}, 60_000);

afterAll(() => {
  rmSync(folder, { recursive: true });
});

describe("the linter", () => {
  it.each(snippets.map((snippet, index) => ({ ...snippet, index })))(
    "reports $mistake",
    (snippet) => {
      const found = diagnostics
        .filter(({ filename }) => filename.endsWith(`snippet-${snippet.index}.ts`))
        .map(({ code }) => code)
        .filter((code) => code.startsWith("typescript("));
      expect(found).toEqual(snippet.codes);
    },
  );
});
