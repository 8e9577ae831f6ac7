// Tests the install instructions: reads the commands from docs/where-it-works.md and runs them with each package
// manager.

import { chmod, copyFile, mkdir, readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { snippetsOf } from "../../test/docs/snippets.ts";
import type { Command } from "../command.ts";
import { type Attempt, attempt, type Place, type Target } from "./attempts.ts";

export const GUIDE = "docs/where-it-works.md";
/** The path that stands for the clone in the guide. */
const CLONE = "/path/to/goroutine-kit";
const platform = `${process.platform}-${process.arch}`;

/** A package manager: its package, and its program below node_modules. A `.js` or `.cjs` file runs on Node. */
interface Manager {
  readonly name: string;
  readonly tool: string;
  readonly program: string;
}

const MANAGERS: readonly Manager[] = [
  { name: "npm 11", tool: "npm-11@npm:npm@11", program: "npm-11/bin/npm-cli.js" },
  { name: "npm 12", tool: "npm-12@npm:npm@12", program: "npm-12/bin/npm-cli.js" },
  { name: "pnpm 10", tool: "pnpm-10@npm:pnpm@10", program: "pnpm-10/bin/pnpm.cjs" },
  { name: "pnpm 12", tool: "pnpm@12", program: `@pnpm/exe.${platform}/pnpm` },
  { name: "yarn 1", tool: "yarn@1", program: "yarn/bin/yarn.js" },
  { name: "yarn 4", tool: "yarn-4@npm:@yarnpkg/cli-dist@4", program: "yarn-4/bin/yarn.js" },
  { name: "bun", tool: "bun", program: `@oven/bun-${platform}/bin/bun` },
];

/** The guide's commands for installing. */
export interface Instructions {
  /** Makes the tarball in a clone. */
  readonly pack: readonly Command[];
  /** The commands that install the tarball, by the name of the package manager. */
  readonly tarball: ReadonlyMap<string, Command>;
  readonly git: Command;
  /** The commands that run a first program and an example with Yarn 4. */
  readonly yarn: readonly Command[];
}

/** Finds the instructions in the text of the guide, and puts the path of `clone` into them. */
export function instructionsOf(guide: string, clone: string): Instructions {
  const blocks = [...guide.matchAll(/^```sh\n(.*?)\n```/gms)].map(([, block = ""]) =>
    block.split("\n"),
  );
  const lines = blocks.flat();
  const wordsOf = (line: string): Command =>
    line
      .split(/ +/)
      .map((word) => word.replace(`file://${CLONE}`, pathToFileURL(clone).href))
      .map((word) => word.replace(CLONE, clone));
  const lineWith = (text: string): string => {
    const line = lines.find((each) => each.includes(text));
    if (line === undefined) throw new Error(`${GUIDE} has no command with "${text}"`);
    return line;
  };
  // The guide shows the command for npm, and names the words that replace its first two.
  const withNpm = lineWith(".tgz");
  const others = [...guide.matchAll(/`(\w+ add)`/g)].map(([, words = ""]) =>
    withNpm.replace("npm install", words),
  );
  const tarball = [withNpm, ...others].map(wordsOf);
  return {
    pack: lineWith("npm pack").split(" && ").map(wordsOf),
    tarball: new Map(tarball.map((command) => [command[0] as string, command])),
    git: wordsOf(lineWith("git+file:")),
    yarn: blocks.find((block) => block.includes(lineWith("yarn node")))?.map(wordsOf) ?? [],
  };
}

/** Returns a folder outside the other targets' project, so that Node cannot resolve the package to their copy. */
function projectOf(name: string, folder: string): string {
  return join(folder, "../..", name.replaceAll(/\W+/g, "-"));
}

/** Follows the steps for Yarn 4 with the first program of a page, whose output they must print. */
async function followWithYarn(
  page: string,
  project: string,
  steps: readonly Command[],
): Promise<Attempt> {
  const [program] = snippetsOf(await readFile(page, "utf8"));
  await writeFile(join(project, "first.mts"), program?.source ?? "");
  const name = `yarn 4, the first program of ${page}`;
  const { passed, output } = await attempt(name, project, ...steps);
  const isRight =
    output.includes(program?.output ?? "no output") &&
    !/TypeScript.* is not installed/.test(output);
  return { name, passed: passed && isRight, output };
}

/** Runs `install` in an empty project, and then the smoke program with the command `node`. */
async function installAndRun(
  name: string,
  { folder }: Place,
  install: Command,
  node: Command,
): Promise<Attempt> {
  const project = projectOf(name, folder);
  await mkdir(project);
  await writeFile(join(project, "package.json"), '{ "private": true }');
  for (const file of await readdir(folder))
    if (file.endsWith(".mjs")) await copyFile(join(folder, file), join(project, file));
  return attempt(name, project, install, [...node, "run-smoke.mjs"], [...node, "parallel.mjs"]);
}

/** Clones the last commit and follows the guide. The README has the same commands for npm. */
export const readme: Target = {
  name: "readme",
  tools: MANAGERS.map(({ tool }) => tool),
  async *run(place) {
    const modules = join(place.folder, "../node_modules");
    const programOf = async (name: string): Promise<Command> => {
      const path = join(modules, MANAGERS.find((each) => each.name === name)?.program ?? "");
      await chmod(path, 0o755);
      return path.endsWith("js") ? ["node", path] : [path];
    };
    const clone = join(place.folder, "../../clone");
    yield await attempt("git clone", ".", ["git", "clone", "--quiet", ".", clone]);
    const { pack, tarball, git, yarn } = instructionsOf(await readFile(GUIDE, "utf8"), clone);
    const newest = await programOf("npm 12");
    const byNewest = pack.map(([, ...args]) => [...newest, ...args]);
    const packed = await attempt("the tarball, packed by npm 12", clone, ...byNewest);
    yield packed;
    if (!packed.passed) return;
    for (const { name } of MANAGERS) {
      const [, ...args] = tarball.get(name.replace(/ \d+$/, "")) ?? [];
      if (args.length === 0) throw new Error(`${GUIDE} has no command for ${name}`);
      const program = await programOf(name);
      // Yarn 4 makes no node_modules, and must start Node itself.
      const run = name === "yarn 4" ? [...program, "node"] : ["node"];
      yield await installAndRun(name, place, [...program, ...args], run);
    }
    const yarn4 = await programOf("yarn 4");
    const steps = yarn.map(([program = "", ...args]) => [
      ...(program === "yarn" ? yarn4 : [program]),
      ...args,
    ]);
    for (const page of ["README.md", "docs/worker-threads.md"])
      yield await followWithYarn(page, projectOf("yarn 4", place.folder), steps);
    for (const name of ["npm 11", "npm 12"]) {
      const install = [...(await programOf(name)), ...git.slice(1)];
      yield await installAndRun(`${name}, from git`, place, install, ["node"]);
    }
  },
};
