// The TypeScript programs of the election example share their rules, and never elect two leaders in a term.

import { expect, it } from "vitest";
import { compile } from "../../site/playground/program.ts";
import { run } from "../../site/playground/run.ts";
import { ROOT, readText } from "../../src/tools/root.ts";
import { expectElection } from "./stories.ts";

const FILES = ["election.ts", "election.threads.ts"];

const sourceOf = (file: string): string => readText(`${ROOT}/examples/09-election/${file}`);

function edited(source: string, from: RegExp, to: string): string {
  expect(source).toMatch(from);
  return source.replace(from, to);
}

it("has the same rules in both idioms", () => {
  const [goroutines, threads] = FILES.map(
    (file) => /#onTimeout\(\) \{.*?^\}/ms.exec(sourceOf(file))?.[0],
  );
  expect(goroutines).toContain("#becomeLeader() {");
  expect(threads).toBe(goroutines);
});

it.each(FILES)(
  "%s elects one leader a term, although messages are slow and arrive twice",
  async (file) => {
    let source = `import { afterFunc } from "goroutine-kit";\n${sourceOf(file)}`;
    source = edited(
      source,
      /(to\.#inbox\.\w+)\((.*)\);/,
      "for (const copy of [$2, $2]) afterFunc(60 * Math.random(), () => void $1(copy));",
    );
    source = edited(source, /#announce\(\) \{/, '$& console.log("leader of term", this.#term);');
    const program = compile(source);
    for (let seed = 0; seed < 30; seed++) {
      const { lines } = await run(program, seed);
      expect(lines.at(-1), `seed ${seed}`).toBe("all nodes have stopped");
      expect(lines, `seed ${seed}`).toEqual([...new Set(lines)]);
      expectElection(lines.join("\n"));
    }
  },
);
