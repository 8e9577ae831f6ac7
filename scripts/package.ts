// `npm run test:package`: installs the packed package into an empty project. There, each runtime, browser and
// tool of docs/where-it-works.md runs, bundles or compiles the same programs. `-- --quick` tests only what
// needs nothing but Node and Chromium, `-- vite jest` only names with these prefixes, and `-- --package FILE` an existing
// tarball. Tools that cannot be installed are reported as not run, which in CI is a failure.

import { existsSync } from "node:fs";
import { cp, mkdir, mkdtemp, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { transform } from "esbuild";
import { readArguments, UnknownNameError } from "../src/tools/cli/command-line.ts";
import { isCi, pack, runCommand } from "./command.ts";
import { INSTALL, type Place, type Target } from "./package/attempts.ts";
import { targets } from "./package/targets.ts";

/** Programs that use the package like its users do, on any platform. */
const programs = resolve("test/runtimes");
const alsoCommonJs = [
  "smoke",
  "run-smoke",
  "parallel",
  "threads",
  "mapping",
  "deadlock",
  "one-runtime",
  "fake-timers",
];
/** Packages of this repository to link into the project. */
const own = ["vitest", "vite", "typescript", "typescript-6"];
/** Errors of npm that are not the package's fault. */
const noRegistry = /ENOTFOUND|EAI_AGAIN|ECONNREFUSED|ECONNRESET|ETIMEDOUT|ERR_SOCKET_TIMEOUT|E50\d/;

const { values, positionals } = await readArguments(
  {
    name: "test:package",
    help: "usage: npm run test:package -- [--quick] [--package FILE] [TARGET ...]\n",
    options: { quick: "boolean", package: "string" },
    positionals: true,
  },
  (values, positionals) => {
    const names = targets.map(({ name }) => name);
    const unknown = positionals.find((start) => !names.some((name) => name.startsWith(start)));
    if (unknown !== undefined)
      throw new UnknownNameError(`unknown target ${unknown}`, unknown, names);
    return { values, positionals };
  },
);
const wanted = targets.filter(
  ({ name, tools, isSlow }) =>
    (!values.quick || (tools === undefined && (!isSlow || positionals.includes(name)))) &&
    (positionals.length === 0 || positionals.some((start) => name.startsWith(start))),
);
const total = { passed: 0, failed: 0, notRun: 0 };
const scratch = await mkdtemp(join(tmpdir(), "goroutine-kit-installed-"));

try {
  const project = await installPackage(values.package ?? (await pack(".", join(scratch, "pack"))));
  if (project !== null) for (const target of wanted) await tryTarget(target, project);
} catch (error) {
  report("packing and installing", false, String(error));
} finally {
  await rm(scratch, { recursive: true, maxRetries: 5, retryDelay: 200 });
}
const { passed, failed, notRun } = total;
console.log(`\n${passed} passed, ${failed} failed${notRun > 0 ? `, ${notRun} skipped` : ""}`);
process.exitCode = failed === 0 && passed > 0 ? 0 : 1;

/** `passed` is null if the attempt could not run here. */
function report(name: string, passed: boolean | null, output: string): void {
  if (passed === null) console.log(`not run: ${name}: ${output}`);
  else console.log(`${passed ? "ok     " : "FAILED "} ${name}`);
  if (passed === false) console.log(output.trimEnd().replace(/^/gm, "    "));
  total[passed === null && !isCi ? "notRun" : passed ? "passed" : "failed"]++;
}

/** Returns the most informative line of a failed command's output. */
function errorLineOf(output: string): string {
  const lines = output.split("\n").filter((line) => line.trim() !== "");
  return lines.find((line) => /error/i.test(line)) ?? lines.at(-1) ?? "no output";
}

/** Creates an empty project with the package installed. Returns null if the registry does not respond. */
async function installPackage(tarball: string): Promise<string | null> {
  const project = join(scratch, "project");
  await mkdir(project);
  await writeFile(join(project, "package.json"), `{"private": true}`);
  const installed = await runCommand([...INSTALL, resolve(tarball)], project);
  if (!installed.passed && noRegistry.test(installed.output)) {
    report(
      "everything",
      null,
      `the npm registry does not respond: ${errorLineOf(installed.output)}`,
    );
    return null;
  }
  if (!installed.passed) throw new Error(installed.output);
  await reportInstalled(project);
  return project;
}

/** Checks that the package has no dependencies and no install scripts. */
async function reportInstalled(project: string): Promise<void> {
  const lock = JSON.parse(await readFile(join(project, "package-lock.json"), "utf8")) as {
    packages: Record<string, { hasInstallScript?: boolean }>;
  };
  const brought = Object.entries(lock.packages).filter(([path]) => path !== "");
  const scripts = brought.filter(([, entry]) => entry.hasInstallScript === true);
  const names = brought.map(([path]) => path.replace("node_modules/", ""));
  const isAlone = names.length === 1 && scripts.length === 0;
  report(
    `npm install adds ${names.join(", ")}`,
    isAlone,
    `packages with install scripts: ${scripts.length}`,
  );
}

async function tryTarget({ name: target, tools, run }: Target, project: string): Promise<void> {
  if (tools !== undefined) {
    const installed = await runCommand([...INSTALL, "--ignore-scripts", ...tools], project);
    if (!installed.passed) {
      report(target, null, `cannot be installed: ${errorLineOf(installed.output)}`);
      return;
    }
  }
  const place = await makePlace(project, target);
  try {
    for await (const { name, passed, output } of run(place))
      report(`${target}: ${name}`, passed, output);
  } catch (error) {
    report(target, false, String(error));
  }
}

/**
 * Creates a folder in the project for one target, with the programs as ES modules and CommonJS, and the
 * target's own files.
 */
async function makePlace(project: string, name: string): Promise<Place> {
  // npm removes links that it did not create.
  for (const name of own) {
    const link = join(project, "node_modules", name);
    await symlink(resolve("node_modules", name), link, "junction").catch(() => undefined);
  }
  const folder = join(project, name.replaceAll(/\W+/g, "-"));
  await cp(programs, folder, { recursive: true });
  for (const program of alsoCommonJs) {
    const text = await readFile(join(programs, `${program}.mjs`), "utf8");
    const { code } = await transform(text.replace(/"(\.\/\w+)\.mjs"/, '"$1.cjs"'), {
      format: "cjs",
      define: { "import.meta.url": "__filename" },
    });
    await writeFile(join(folder, `${program}.cjs`), code);
  }
  for (const files of ["workers", name]) {
    const source = resolve("test/adopters", files);
    if (existsSync(source)) await cp(source, folder, { recursive: true });
  }
  await writeFile(join(folder, "package.json"), `{"private": true}`);
  return {
    folder,
    bin: (tool) => join(project, "node_modules/.bin", tool),
    cancellations: values.quick ? 16 : 200,
  };
}
