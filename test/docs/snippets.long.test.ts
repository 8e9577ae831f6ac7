/** Every program in the README and the docs compiles, prints the output shown on the page, and leaks no goroutine. */

import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { natsServer, Server } from "../extras/nats/server.ts";
import { writeGuard } from "./leak-guard.ts";
import { programFolder, root, runNode, typeErrors } from "./programs.ts";
import { pagesIn, portable, snippetsOf } from "./snippets.ts";

// The examples join in, which saves a run of the compiler.
const folder = programFolder({ include: ["*.ts", join(root, "examples")] });
const programs = pagesIn(root).flatMap((page) =>
  snippetsOf(readFileSync(join(root, page), "utf8")).map((snippet) => {
    const ending = snippet.isVitest ? ".test.ts" : ".ts";
    const file = join(folder, `${page.replace(/\W/g, "-")}-${snippet.line}${ending}`);
    return { ...snippet, title: `${page}:${snippet.line}`, file };
  }),
);

let guard: string[] = [];

beforeAll(() => {
  guard = writeGuard(folder);
  for (const { file, source } of programs) writeFileSync(file, `${source}\nexport {};\n`);
});

afterAll(() => rmSync(folder, { recursive: true }));

describe("the programs in the docs", () => {
  it("are found", () => {
    const pagesWithPrograms = new Set(programs.map(({ title }) => title.replace(/:\d+$/, "")));
    const guides = ["cancellation", "generators", "observing", "testing-with-seeds"];
    for (const page of ["README.md", ...guides.map((name) => join("docs", `${name}.md`))])
      expect(pagesWithPrograms).toContain(page);
  });

  it("compile, as do the examples", { timeout: 120_000 }, async () => {
    expect(await typeErrors(folder)).toBe("");
  });

  it("pass in Vitest if they are tests", { timeout: 120_000 }, async () => {
    const config = join(folder, "vitest.config.mjs");
    const test = { include: ["*.test.ts"], pool: "threads" };
    writeFileSync(config, `export default ${JSON.stringify({ root: folder, test })};`);
    const ended = await runNode(["node_modules/vitest/vitest.mjs", "run", "--config", config]);
    expect(ended.status, ended.stdout + ended.stderr).toBe(0);
  });

  // packed.long.test.ts runs the tutorial, with its own commands.
  it.for(programs.filter(({ title, isVitest }) => !isVitest && !title.includes("tutorial.md")))(
    "$title prints the output shown on the page, and leaks only if that is its lesson",
    { timeout: 120_000 },
    async (program, { skip }) => {
      if (program.needs === "nats-server" && natsServer === null) return skip("no nats-server");
      await using server = program.needs === "nats-server" ? await Server.start() : null;
      const env = server === null ? {} : { NATS_URL: `127.0.0.1:${server.port}` };
      const flags = program.status === 0 && !program.leaks ? guard : [];
      const ended = await runNode([...flags, program.file], env);
      expect(ended.status, ended.stderr).toBe(program.status);
      if (program.output !== undefined) {
        expect(portable(ended[program.stream]).trimEnd()).toBe(portable(program.output).trimEnd());
      }
    },
  );
});
