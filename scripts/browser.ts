// Finds browsers, and runs the programs of test/runtimes in Chromium, Firefox or WebKitGTK. A local server
// serves the project with the package installed. The page loads the package through an import map and posts
// its report to the server. Workers have no import maps, so in their program the package's name is replaced
// with URLs, as development servers do.

import { spawn } from "node:child_process";
import { EventEmitter, once } from "node:events";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { machine, tmpdir } from "node:os";
import { join, posix } from "node:path";
import { json } from "node:stream/consumers";
import { serveFolder } from "../site/build/static-server.ts";
import { type Command, endGroup, findPrograms, runCommand } from "./command.ts";

export interface Browser {
  readonly kind: "chromium" | "firefox" | "webkit";
  readonly program: string;
}

const names = {
  // The headless shell comes first. It draws no windows, which saves a quarter of the time of the site's tests.
  chromium: [
    "chromium-headless-shell",
    "chromium",
    "chromium-browser",
    "google-chrome",
    "google-chrome-stable",
    "chrome",
  ],
  firefox: ["firefox-esr", "firefox"],
  webkit: ["MiniBrowser"],
} as const;

/** The environment variable that gives the path of each browser. */
export const BROWSER_PATHS = {
  chromium: "CHROME_PATH",
  firefox: "FIREFOX_PATH",
  webkit: "WEBKIT_PATH",
} as const;

/** Debian and Ubuntu put WebKit's browser here instead of on PATH. */
const webkitFolder = `/usr/lib/${machine()}-linux-gnu/webkit2gtk-4.1`;

const limitMs = 480_000;

/** Returns the browser that its setting names, or else the first one of this kind on PATH. */
export async function findBrowser(
  kind: Browser["kind"] = "chromium",
): Promise<Browser | undefined> {
  const unboxed = kind === "chromium" ? ["--no-sandbox"] : [];
  for (const program of findPrograms(BROWSER_PATHS[kind], names[kind], [webkitFolder])) {
    const { passed } = await runCommand([...displayFor(kind), program, "--version", ...unboxed]);
    if (passed) return { kind, program };
  }
  return undefined;
}

/** WebKitGTK has no headless mode. */
function displayFor(kind: Browser["kind"]): Command {
  return kind === "webkit" && !process.env["DISPLAY"] ? ["xvfb-run", "--auto-servernum"] : [];
}

function commandOf({ kind, program }: Browser, profile: string): Command {
  if (kind === "firefox") return [program, "--headless", "--no-remote", "--profile", profile];
  if (kind === "chromium")
    return [
      program,
      "--headless=new",
      "--no-sandbox",
      "--disable-gpu",
      `--user-data-dir=${profile}`,
    ];
  const folders = ["XDG_CACHE_HOME", "XDG_DATA_HOME", "TMPDIR"].map((name) => `${name}=${profile}`);
  return ["env", ...folders, "WEBKIT_DISABLE_COMPOSITING_MODE=1", ...displayFor(kind), program];
}

/**
 * Runs programs of `folder` in a page, in turn. Each is a module NAME.mjs with a function NAME, which gets the given
 * argument and returns a report. Only a cross-origin isolated page has shared memory.
 */
export async function runInBrowser(
  browser: Browser,
  folder: string,
  isIsolated: boolean,
  programs: Readonly<Record<string, unknown>>,
): Promise<{ readonly passed: boolean; readonly output: string }> {
  const imports = await importMap(folder);
  const page = `<!doctype html><title>smoke</title>
<script>addEventListener("error", (e) => post({ failed: 1, lines: [String(e.error ?? e.message)] }));
function post(report) { fetch("/report", { method: "POST", body: JSON.stringify(report) }); }</script>
<script type="importmap">${JSON.stringify({ imports })}</script>
<script type="module">
const all = { failed: 0, lines: [] };
for (const [name, argument] of Object.entries(${JSON.stringify(programs)})) {
  const { failed, lines } = await import("./" + name + ".mjs")
    .then((module) => module[name](argument ?? undefined))
    .catch((error) => ({ failed: 1, lines: [error + "\\n" + error?.stack] }));
  all.failed += failed;
  all.lines.push(...lines);
}
post(all);
</script>`;
  await writeFile(join(folder, "index.html"), page);
  await resolveImports(join(folder, "threads.mjs"), imports);
  const silence = { failed: 1, lines: ["the browser exited without a report"] };
  const { failed, lines } =
    (await reportOfPage<PageOutcome>(browser, folder, "", isIsolated)) ?? silence;
  return { passed: failed === 0, output: lines.join("\n") };
}

/** Serves `folder`, opens a page of it, and returns the JSON that it posts; undefined if the browser exits first. */
export async function reportOfPage<T>(
  browser: Browser,
  folder: string,
  page: string,
  isIsolated: boolean = false,
): Promise<T | undefined> {
  const profile = await mkdtemp(join(tmpdir(), "goroutine-kit-browser-"));
  const posts = new EventEmitter();
  const report = once(posts, "post").then(([request]) => json(request) as Promise<T>);
  const server = await serveFolder(folder, {
    isIsolated,
    onPost: (request) => posts.emit("post", request),
  });
  // Unlike Safari, WebKitGTK has shared memory only with this variable, and then in every page.
  const env = { ...process.env, JSC_useSharedArrayBuffer: isIsolated ? "1" : undefined };
  const [program = "", ...args] = commandOf(browser, profile);
  const detached = process.platform !== "win32";
  const child = spawn(program, [...args, server.url + page], { stdio: "ignore", env, detached });
  // An X server removes its lock file only if it is asked to end.
  const stop = () => endGroup(child.pid, "SIGTERM");
  process.once("exit", stop);
  const exited = once(child, "exit");
  const overdue = setTimeout(() => endGroup(child.pid), limitMs);
  try {
    return await Promise.race([report, exited.then(() => undefined)]);
  } finally {
    clearTimeout(overdue);
    process.off("exit", stop);
    stop();
    await exited;
    server.stop();
    await rm(profile, { recursive: true, force: true, maxRetries: 5, retryDelay: 200 });
  }
}

/** The report of the programs in a page. */
export interface PageOutcome {
  readonly failed: number;
  readonly lines: readonly string[];
}

/** Replaces the names of packages in a module with their URLs. */
async function resolveImports(
  file: string,
  imports: Readonly<Record<string, string>>,
): Promise<void> {
  const source = await readFile(file, "utf8");
  await writeFile(
    file,
    source.replace(/(?<=\bfrom ")[^"]+/g, (name) => imports[name] ?? name),
  );
}

/** Returns the import map of a project, which has each entry point of the package. */
async function importMap(folder: string): Promise<Record<string, string>> {
  const installed = "/node_modules/goroutine-kit";
  const { exports } = JSON.parse(
    await readFile(join(folder, installed, "package.json"), "utf8"),
  ) as { exports: Record<string, string | { default: string }> };
  return Object.fromEntries(
    Object.entries(exports).map(([subpath, target]) => [
      posix.join("goroutine-kit", subpath),
      posix.join(installed, typeof target === "string" ? target : target.default),
    ]),
  );
}
