// Writes the project of a set-up. Its program uses channels, a parallel function in its entry file, and a module of jobs
// for `parallel` and `threading/os`, which has a helper.

import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { SetUp } from "./table.ts";

/** The output of a program whose checks have passed. Test runners quote the source, which therefore lacks this text. */
export const SUCCESS = "the answers are 7,42,14,true,27";

const PLAIN_HELPER = "export const square = (n: number): number => n * n;";
const FANCY_HELPER = `
  enum Power { Square = 2 }
  function negated(_: object, __: string, on: PropertyDescriptor) { const f = on.value; on.value = (n: number) => -f(n); }
  class Maths { constructor(private unused = 0) {} @negated raise(n: number) { return -(n ** Power.Square); } }
  export const square = (n: number): number => new Maths().raise(n);`;
const ONE_COPY = `
  const required = process.getBuiltinModule("module").createRequire(import.meta.url)("./state.mjs");
  if (required.state !== (await import("./state.mjs")).state) throw new Error("two copies of state.mjs");`;
const PRELOAD = `const { configureWorkers, GOMAXPROCS } = require("goroutine-kit/parallel");
  GOMAXPROCS(2);
  configureWorkers({ onError: console.error });`;
const REGISTER = `(await import("node:module")).register("ts-node/esm/transpile-only", import.meta.url);
  await import("./" + process.argv[2]);`;
const BUNDLE = `require("esbuild").buildSync({
  entryPoints: ["src/main.ts", "src/workers.ts"], bundle: true, minify: true, platform: "node", format: process.argv[2], outdir: "dist" });`;

function write(path: string, content: unknown): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, typeof content === "string" ? content : JSON.stringify(content));
}

function link(target: string, project: string, name: string): void {
  const path = join(project, "node_modules", name);
  mkdirSync(dirname(path), { recursive: true });
  symlinkSync(target, path, "junction");
}

/** Writes a project into `top`, and links its tools from `tools`. Returns its folder and its entry file. */
export function writeProject(
  setUp: SetUp,
  top: string,
  tools: string,
): { app: string; entry: string } {
  const { type, extension = "ts", jobsExtension = extension, helperExtension = extension } = setUp;
  const features = new Set(setUp.with);
  const [app, lib] = features.has("a workspace")
    ? [join(top, "app"), join(top, "lib")]
    : [top, top];
  for (const name of setUp.has ?? [])
    link(join(tools, name), features.has("tools in the app only") ? app : top, name);
  if (lib !== app) {
    write(join(lib, "package.json"), { name: "lib", type, exports: "./src/jobs.ts" });
    link(lib, app, "lib");
  }
  const isFancy = features.has("paths, enums and decorators");
  write(join(app, "package.json"), { name: "app", type, dependencies: { "goroutine-kit": "*" } });
  write(join(app, "tsconfig.json"), {
    include: ["src"],
    compilerOptions: {
      target: "es2022",
      module: type === "module" ? "nodenext" : "commonjs",
      outDir: "dist",
      isolatedModules: true,
      esModuleInterop: true,
      ...(isFancy && { experimentalDecorators: true, paths: { "@/*": ["./src/*"] } }),
      ...(features.has("a package that a path shadows") && { baseUrl: "src" }),
    },
  });
  const entry = `src/main${setUp.test === undefined ? "" : ".test"}.${extension}`;
  const jobs = lib === app ? specifierOf(setUp, "jobs", jobsExtension) : "lib";
  const helper = isFancy ? "@/helper" : specifierOf(setUp, "helper", helperExtension);
  write(join(lib, `src/helper.${helperExtension}`), isFancy ? FANCY_HELPER : PLAIN_HELPER);
  write(join(lib, `src/jobs.${jobsExtension}`), jobsOf(setUp, jobsExtension, helper));
  write(join(app, entry), mainOf(setUp, extension, jobs));
  write(
    join(app, "src/workers.ts"),
    `import { serve } from "goroutine-kit/worker"; serve(() => import("./jobs.js"));`,
  );
  write(join(lib, "src/state.mjs"), "export const state = {};");
  write(join(lib, "src/legacy.cjs"), `module.exports = require("config").origin;`);
  write(join(lib, "src/config.ts"), `export const origin = "the project";`);
  write(join(lib, "node_modules/config/index.js"), `exports.origin = "the package";`);
  write(join(app, "preload.cjs"), PRELOAD);
  write(join(app, "register.mjs"), REGISTER);
  write(join(app, "bundle.cjs"), BUNDLE);
  return { app, entry };
}

function isModule({ type }: SetUp, extension: string): boolean {
  return extension === "mts" || (extension === "ts" && type === "module");
}

function specifierOf(setUp: SetUp, name: string, extension: string): string {
  if (setUp.with?.includes("type stripping")) return `./${name}.${extension}`;
  if (extension === "ts" && !isModule(setUp, setUp.extension ?? "ts")) return `./${name}`;
  return `./${name}.${extension.replace("t", "j")}`;
}

function selfOf(setUp: SetUp, extension: string, name: string): string {
  if (setUp.with?.includes("a worker script")) return `"#${name}"`;
  return setUp.self ?? (isModule(setUp, extension) ? "import.meta.url" : "__filename");
}

// `Canceled` would differ if the module had loaded a second copy of the package.
function jobsOf(setUp: SetUp, extension: string, helper: string): string {
  const isShadowed = setUp.with?.includes("a package that a path shadows");
  return `
    import { Canceled, type Context, type SendChan } from "goroutine-kit";
    import { isMainThread, parallel } from "goroutine-kit/parallel";
    import { portable } from "goroutine-kit/threading/os";
    import { square } from "${helper}";
    ${isShadowed ? `import legacy from "./legacy.cjs"; export const origin = legacy;` : `export const origin = "";`}
    ${setUp.with?.includes("top-level await") ? "await null;" : ""}
    ${setUp.with?.includes("type stripping") && extension === "mts" ? ONE_COPY : ""}
    export const squares = parallel(${selfOf(setUp, extension, "squares")}, async function squares(ctx: Context, out: SendChan<number>, expected: string) {
      for (const n of [1, 2, 3]) await out.send(square(n));
      out.close();
      return !isMainThread && ctx.err() === Canceled && origin === expected;
    });
    export const cube = portable(${selfOf(setUp, extension, "cube")}, (n: number) => n * square(n));`;
}

function mainOf(setUp: SetUp, extension: string, jobs: string): string {
  const features = new Set(setUp.with);
  const hasScript = features.has("a worker script");
  const hasJob = setUp.test === undefined ? !hasScript : features.has("a job in the test");
  return `
    import cluster from "node:cluster";
    import { pathToFileURL } from "node:url";
    import { background, chan, go, main, recv, select, withCancel } from "goroutine-kit";
    import { parallel, sharedChan } from "goroutine-kit/parallel";
    import { ProcessPoolExecutor } from "goroutine-kit/threading/os";
    import { workersFrom } from "goroutine-kit/worker";
    import { cube, origin, squares } from "${jobs}";
    ${setUp.test ?? ""}
    ${hasScript ? `workersFrom(({ name }) => new Worker(new URL("./workers.js", pathToFileURL(__filename)), { name }));` : ""}
    const twice = (n: number) => 2 * n;
    const double = ${hasJob ? `parallel(${selfOf(setUp, extension, "double")}, twice)` : "twice"};
    void squares;
    async function all() {
      ${features.has("cluster") ? "if (cluster.isPrimary) return new Promise((done) => cluster.fork().on('exit', done));" : ""}
      ${features.has("resetModules") ? `vi.resetModules(); const { cube, squares } = await import("${jobs}");` : ""}
      const [local, out, [ctx, cancel]] = [chan<number>(), sharedChan<number>(3), withCancel(background())];
      go(() => local.send(7));
      const { value } = await select({ local: recv(local), never: recv(chan()) });
      cancel();
      const isOnWorker = await squares(ctx, out, origin);
      let sum = 0;
      for await (const n of out) sum += n;
      const pool = new ProcessPoolExecutor({ maxWorkers: 1 });
      console.log("the answers are " + [value, await double(21), sum, isOnWorker, await pool.submit(cube, 3).result()]);
      await pool.shutdown();
      cluster.worker?.disconnect();
      ${features.has("watch") ? "process.kill(process.ppid);" : ""}
    }
    ${setUp.test === undefined ? "main(all);" : `test("all", all);`}`;
}
