// Opens pages served by a tool, and reads the reports of their programs.

import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { spawn } from "cross-spawn";
import { chromium } from "playwright-core";
import { type Server, serveFolder } from "../../site/build/static-server.ts";
import { type PageOutcome } from "../browser.ts";
import { type Command, endGroup, environment } from "../command.ts";

const limitMs = 60_000;

/** Starts a server, and resolves once it has printed its URL. */
export async function startServer([program = "", ...args]: Command, cwd: string): Promise<Server> {
  const options = { cwd, env: environment, detached: process.platform !== "win32" };
  const child = spawn(program, args, options);
  const stop = () => endGroup(child.pid);
  process.once("exit", stop);
  let output = "";
  const url = await new Promise<string | undefined>((resolve) => {
    const hear = (chunk: Buffer) => {
      output += chunk;
      const found = /https?:\/\/(?:localhost|127\.0\.0\.1):\d+/.exec(output);
      if (found !== null) resolve(found[0]);
    };
    child.stdout?.on("data", hear);
    child.stderr?.on("data", hear);
    child.on("error", (error) => hear(Buffer.from(error.message)));
    child.on("close", () => resolve(undefined));
    setTimeout(() => resolve(undefined), limitMs).unref();
  });
  if (url !== undefined) return { url, stop };
  stop();
  throw new Error(`${program} ${args.join(" ")} printed no URL:\n${output}`);
}

/** Opens `url` in the browser `program`, and waits for the page's report, the promise `globalThis.outcome`. */
export async function readPage(program: string, url: string): Promise<PageOutcome> {
  const browser = await chromium.launch({ executablePath: program, args: ["--no-sandbox"] });
  try {
    const page = await browser.newPage();
    const errors: string[] = [];
    page.on("pageerror", (error) => errors.push(String(error.stack ?? error)));
    page.on("console", (message) => {
      if (message.type() === "error") errors.push(message.text());
    });
    await page.goto(url);
    try {
      await page.waitForFunction("globalThis.outcome !== undefined", { timeout: limitMs });
      return await page.evaluate<PageOutcome>("globalThis.outcome");
    } catch (error) {
      return { failed: 1, lines: [String(error), ...errors] };
    }
  } finally {
    await browser.close();
  }
}

/** Serves the files of a folder to a cross-origin isolated page with the script page.js. */
export async function serveFiles(folder: string): Promise<Server> {
  const page = `<!doctype html><title>page</title><script type="module" src="/page.js"></script>`;
  await writeFile(join(folder, "index.html"), page);
  return serveFolder(folder, { isIsolated: true });
}
