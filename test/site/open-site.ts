// The built site in headless Chromium.

import { cp, mkdtemp, rm, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { type Browser, type BrowserContextOptions, chromium, type Page } from "playwright-core";
import { onTestFinished } from "vitest";
import { findBrowser } from "../../scripts/browser.ts";
import { serveFolder } from "../../site/build/static-server.ts";
import { folderWith } from "../temporary-folder.ts";
import { sharedSite } from "./shared-site.ts";

const found = await findBrowser();

/** False if no browser is installed; the test files then print that they were skipped. */
export const hasBrowser: boolean = found !== undefined;

export const PLACES = ["below a prefix", "from disk"] as const;

export interface Site {
  readonly folder: string;
  /** The URL of the site, with a trailing slash. */
  readonly address: string;
  /** The files of its pages. */
  readonly pages: readonly string[];
  /** Opens a page; `faults` collects everything it logs or throws. */
  open(file: string, options?: BrowserContextOptions): Promise<{ page: Page; faults: string[] }>;
  /** For tests of the layout. The fonts are optional, so on a busy machine `open` may keep the wider fallback. */
  openWithFonts: Site["open"];
  /** Returns the URL of the site in another place, with a trailing slash. It is valid until the test ends. */
  rootAt(place: (typeof PLACES)[number]): Promise<string>;
  close(): Promise<void>;
}

/** Serves a copy of the site, to which a test may add files, and starts the browser. */
export async function openSite(): Promise<Site> {
  const { folder: built, pages } = await sharedSite();
  const folder = await mkdtemp(join(tmpdir(), "goroutine-kit-site-"));
  await cp(built, folder, { recursive: true });
  const { url: address, stop } = await serveFolder(folder);
  const browser: Browser = await chromium.launch({
    executablePath: found?.program ?? "",
    args: ["--no-sandbox", "--disable-gpu"],
  });
  return {
    folder,
    address,
    pages,
    open: async (file, options = {}) => {
      const page = await browser.newPage(options);
      const faults: string[] = [];
      page.on("console", (message) => faults.push(`logged: ${message.text()}`));
      page.on("pageerror", (error) => faults.push(`error: ${error.message}`));
      await page.goto(new URL(file, address).href);
      return { page, faults };
    },
    async openWithFonts(this: Site, file, options) {
      const opened = await this.open("about:blank", options);
      await opened.page.route("**/style.css", async (route) => {
        const response = await route.fetch();
        const body = (await response.text()).replace(
          /font-display: ?optional/g,
          "font-display:block",
        );
        await route.fulfill({ response, body });
      });
      await opened.page.goto(new URL(file, address).href);
      await opened.page.evaluate("document.fonts.ready.then(() => {})");
      return opened;
    },
    rootAt: async (place) => {
      if (place === "from disk") return `${pathToFileURL(folder).href}/`;
      const host = folderWith({});
      await symlink(folder, join(host, "prefix"), "junction");
      const server = await serveFolder(host);
      onTestFinished(server.stop);
      return `${server.url}prefix/`;
    },
    close: async () => {
      await browser.close();
      stop();
      await rm(folder, { recursive: true });
    },
  };
}
