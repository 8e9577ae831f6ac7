/**
 * The examples in doc comments of src, as programs.
 *
 * Most examples show their output in comments such as `// => 1, 2`, where a comma separates two lines. They are whole
 * programs, or need only imports from the main entry point. The others are fragments, and SURROUNDINGS has the
 * variables that they use and checks of their results.
 */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import * as kit from "../../src/index.ts";

/** The code around an example. */
interface Surroundings {
  readonly imports: string;
  /** Whether it is a whole module, or the body of a `main`. */
  readonly place: "module" | "main";
  readonly before?: string;
  readonly after?: string;
}

/** By the file that contains the example. */
const SURROUNDINGS: Readonly<Record<string, Surroundings>> = {
  "src/threading/thread.ts": {
    imports: `import { main, Queue, Thread } from "goroutine-kit/threading";`,
    place: "main",
    before: `const queue = new Queue<number>();
      const serve = async (from: Queue<number>) => console.log(await from.get());
      queue.putNowait(7);`,
  },
  "src/threading/local.ts": {
    imports: `import { local, main, Thread } from "goroutine-kit/threading";`,
    place: "main",
    after: `const other = new Thread({ target: () => console.log(mine.number) });
      other.start();
      await other.join();
      if (counted.count !== 0) throw new Error("a thread begins with a count of 0");`,
  },
  "src/threading/futures/thread-pool-executor.ts": {
    imports: `import { main, ThreadPoolExecutor } from "goroutine-kit/threading";`,
    place: "main",
    before: `const url = "here"; const load = (from: string) => from.length;`,
  },
  "src/threading/os/portable.ts": {
    imports: `import { portable, type SharedLock } from "goroutine-kit/threading/os";`,
    place: "module",
  },
  "src/threading/os/os-thread.ts": {
    imports: `import { main } from "goroutine-kit/threading";
      import { OsThread, portable, SharedLock, SharedQueue } from "goroutine-kit/threading/os";
      export const work = portable(import.meta.url, (lock: SharedLock, queue: SharedQueue<number>) => {
        using _ = lock.acquireSync();
        queue.putSync(7);
      });`,
    place: "main",
    before: `const lock = new SharedLock(); const queue = new SharedQueue<number>();`,
    after: `if ((await queue.get()) !== 7) throw new Error("the thread has put 7 into the queue");`,
  },
  "src/threading/os/process-pool-executor.ts": {
    imports: `import { main } from "goroutine-kit/threading";
      import { portable, ProcessPoolExecutor } from "goroutine-kit/threading/os";
      export const countPrimes = portable(import.meta.url, (from: number, to: number) => {
        let count = 0;
        for (let n = from; n < to; n++) {
          let d = 2;
          while (d * d <= n && n % d !== 0) d++;
          if (d * d > n) count++;
        }
        return count;
      });`,
    place: "main",
  },
  "src/csp/pipeline/map.ts": {
    imports: `import { main } from "goroutine-kit";
      import { map } from "goroutine-kit/pipeline";`,
    place: "main",
    before: `const urls = ["a", "b"]; const fetchPage = async (url: string) => url.length;
      const show = (page: number) => console.log(page);`,
    after: `if (pages.length !== 2) throw new Error("there are two pages");`,
  },
  "src/csp/pipeline/retry.ts": {
    imports: `import { background, main } from "goroutine-kit";
      import { retry } from "goroutine-kit/pipeline";`,
    place: "main",
    before: `const url = "a"; const parent = background();
      const fetchPage = async (from: string, _: typeof parent) => from.length;`,
    after: `if (page !== 1) throw new Error("the page has one letter");`,
  },
  "src/csp/sync/errgroup.ts": {
    imports: `import { background as parentOf, type Context, errgroup, main } from "goroutine-kit";
      type Page = string;`,
    place: "main",
    before: `const parent = parentOf(); const urls = ["a", "b"];
      const fetchPage = async (url: string, _: Context) => url;`,
    after: `if (pages.join() !== "a,b") throw new Error("the pages come in order");`,
  },
  "src/csp/context/context.ts": {
    imports: `import { background, contextKey, main, withValue } from "goroutine-kit";
      type User = string;`,
    place: "main",
    before: `const parent = background(); const alice = "Alice";`,
    after: `if (user.get(ctx) !== alice) throw new Error("the context has the user");`,
  },
  "src/testing/leaks/leaks.ts": {
    imports: `import { main } from "goroutine-kit";
      import { leakCheck } from "goroutine-kit/testing";`,
    place: "main",
    after: "void leaks;",
  },
};

export interface CommentExample {
  readonly path: string;
  readonly line: number;
  /** The program; undefined if SURROUNDINGS has no entry for the file. */
  readonly program: string | undefined;
  /** The lines of output that the example shows, if any. */
  readonly output: readonly string[] | undefined;
}

/** All examples in doc comments of `src`. */
export function commentExamples(root: string): CommentExample[] {
  return readdirSync(join(root, "src"), { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".ts") && !name.includes("._"))
    .sort()
    .flatMap((name) => {
      const path = `src/${name.replaceAll("\\", "/")}`;
      return examplesOf(path, readFileSync(join(root, path), "utf8"));
    });
}

function examplesOf(path: string, source: string): CommentExample[] {
  return [...source.matchAll(/^ *\* ```ts\n((?: *\*.*\n)*?) *\* ```$/gm)].map((match) => {
    const line = source.slice(0, match.index).split("\n").length;
    const text = (match[1] ?? "").replace(/^ *\* ?/gm, "");
    const output = [...text.matchAll(/\/\/ => (.*)/g)].flatMap(([, lines = ""]) =>
      lines.split(", "),
    );
    if (output.length > 0) return { path, line, program: withImports(text), output };
    const around = SURROUNDINGS[path];
    return { path, line, program: around && programOf(text, around), output: undefined };
  });
}

/** Makes a program of an example that needs no surroundings. The program fails if the example leaks a goroutine. */
function withImports(example: string): string {
  if (example.startsWith("import ")) return example;
  const words = new Set(example.replace(/\/\/.*|"[^"]*"|\.\w+/g, "").match(/\w+/g));
  const names = Object.keys(kit).filter((name) => name === "main" || words.has(name));
  const imports = `import { ${names.join(", ")} } from "goroutine-kit";
    import { leakCheck } from "goroutine-kit/testing";`;
  return programOf(`{\n${example}}`, {
    imports,
    place: "main",
    before: "const leaks = leakCheck();",
    after: "await leaks.verify();",
  });
}

function programOf(example: string, { imports, place, before, after }: Surroundings): string {
  const body = [before, example, after].filter((part) => part !== undefined).join("\n");
  return `${imports}\n${place === "module" ? body : `main(async () => {\n${body}\n});`}\n`;
}
