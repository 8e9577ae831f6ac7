// The way from the site to a running program: the tarball, the links to it, and the repository's address.

import { existsSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { parseHTML } from "linkedom";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { withMeans } from "../../bench/report/means.ts";
import { readPublished } from "../../bench/report/published-runs.ts";
import manifest from "../../package.json" with { type: "json" };
import { packedPackage } from "../../site/build/tarball.ts";
import { homePage } from "../../site/front/page.ts";
import { siteLinks } from "../../site/guides/links.ts";
import { guidePages } from "../../site/guides/pages.ts";
import { layout } from "../../site/layout/layout.ts";
import { repositoryAddress } from "../../site/layout/repository.ts";
import { ROOT, readText } from "../../src/tools/root.ts";
import { runAsReader } from "../docs/reader.ts";
import { folderWith } from "../temporary-folder.ts";
import { hasBrowser, openSite, PLACES, type Site } from "./open-site.ts";

if (!hasBrowser) console.log("not run: installing from the site, since there is no Chromium");

const TARBALL = `goroutine-kit-${manifest.version}.tgz`;
const PAGES = ["index.html", "guides/tutorial.html", "guides/where-it-works.html"];

describe.runIf(hasBrowser)("a visitor without a clone", { timeout: 300_000 }, () => {
  let site: Site;
  beforeAll(async () => {
    site = await openSite();
  }, 300_000);
  afterAll(() => site.close());

  /** Follows the page's link to the tarball, and returns an empty folder with that file. */
  async function download(page: Page): Promise<string> {
    const project = folderWith({});
    const [file] = await Promise.all([
      page.waitForEvent("download"),
      page.getByRole("link", { name: TARBALL }).click(),
    ]);
    await file.saveAs(join(project, file.suggestedFilename()));
    return project;
  }

  it("installs the download, and runs and checks the tutorial's first program", async () => {
    const { page } = await site.open(`${await site.rootAt("below a prefix")}index.html`);
    await page.getByRole("link", { name: "Start the tutorial" }).click();
    const project = await download(page);
    const [setUp = "", run = "", program = "", output] = await page
      .locator("main pre")
      .allTextContents();
    const follow = (line: string) => runAsReader(line.split(" "), project);
    for (const line of setUp.split("\n")) expect(follow(line), line).toMatchObject({ status: 0 });
    await writeFile(join(project, "step.mts"), program);
    expect(follow(run)).toEqual({ status: 0, stdout: `${output}\n`, stderr: "" });
    expect(follow("npx tsc")).toMatchObject({ status: 0, stdout: "" });
    expect(follow("npx goroutine-kit --version").stdout).toBe(`${manifest.version}\n`);
    const promised = ["README.md", "LICENSE", "docs/tutorial.md", "examples/README.md"];
    const installed = join(project, "node_modules/goroutine-kit");
    expect(promised.filter((path) => !existsSync(join(installed, path)))).toEqual([]);
    await page.close();
  });

  it.each(PLACES)("gets the tarball from each page that installs it, %s", async (place) => {
    const root = await site.rootAt(place);
    const packed = await readFile(join(site.folder, TARBALL));
    for (const file of PAGES) {
      const { page } = await site.open(root + file);
      expect(packed.equals(await readFile(join(await download(page), TARBALL))), file).toBe(true);
      const text = await page.textContent("main");
      expect(text).toContain(`npm install ./${TARBALL}`);
      expect(text).toContain(`Node ${manifest.engines.node.replace(">=", "")} or later`);
      expect(text).not.toContain("npm pack");
      await page.close();
    }
  });

  it("copies one command from Installing", async () => {
    const permissions = ["clipboard-read", "clipboard-write"];
    const { page } = await site.open("guides/where-it-works.html#installing", { permissions });
    await page.locator(".actions button").first().click();
    await page.getByText("Copied", { exact: true }).waitFor();
    const copied = await page.evaluate(() => navigator.clipboard.readText());
    expect(copied).toBe(`npm install ./${TARBALL}\n`);
    await page.close();
  });
});

describe("the tarball", { timeout: 120_000 }, () => {
  const repository = (version: string, build: string) =>
    folderWith({
      "package.json": JSON.stringify({
        ...{ name: manifest.name, version, files: ["dist"] },
        scripts: { prepack: "node scripts/build.mjs" },
      }),
      "scripts/build.mjs": `import fs from "node:fs"; ${build}`,
    });

  it("of another version fails the build", async () => {
    await expect(packedPackage(repository("0.1.0", ""))).rejects.toThrow(
      `the site offers ${TARBALL}, but npm packed goroutine-kit-0.1.0.tgz`,
    );
  });

  it("is not packed after a failed build, even if npm is set to ignore scripts", async () => {
    vi.stubEnv("npm_config_ignore_scripts", "true");
    onTestFinished(() => void vi.unstubAllEnvs());
    const root = repository(manifest.version, 'throw new Error("a syntax error in src");');
    await expect(packedPackage(root)).rejects.toThrow("a syntax error in src");
  });

  it("is built without a change to the repository", async () => {
    const root = repository(manifest.version, 'fs.mkdirSync("dist");');
    expect((await packedPackage(root)).length).toBeGreaterThan(0);
    expect(["dist", TARBALL].filter((path) => existsSync(join(root, path)))).toEqual([]);
  });
});

describe("the repository's address", () => {
  const ADDRESS = "https://git.example/team/kit";
  const WORKFLOW = { GITHUB_SERVER_URL: "https://git.example", GITHUB_REPOSITORY: "team/kit" };

  /** Builds the pages that install the package, as a job with this environment would. */
  function pagesUnder(env: Readonly<Record<string, string>>): Document[] {
    for (const name of Object.keys(WORKFLOW)) vi.stubEnv(name, env[name]);
    onTestFinished(() => void vi.unstubAllEnvs());
    const home = homePage((path) => readText(join(ROOT, path)), withMeans(readPublished(ROOT)));
    return [home, ...guidePages(ROOT, siteLinks(ROOT))]
      .filter(({ file }) => PAGES.includes(file))
      .map((page) => parseHTML(layout(page)).document);
  }

  const clonesIn = (page: Document) => page.body.textContent.match(/git clone.*\n.*/g);

  it("is in every footer, and in the commands of the home page and Installing", () => {
    const pages = pagesUnder(WORKFLOW);
    const commands = [`git clone ${ADDRESS}.git\ncd kit`];
    expect(pages.map(clonesIn)).toEqual([commands, null, commands]);
    for (const page of pages)
      expect(page.querySelector(`footer [href="${ADDRESS}"]`)).not.toBeNull();
    expect(pages[2]?.body.textContent).toContain(`--allow-git=root git+${ADDRESS}.git`);
  });

  it.skipIf("repository" in manifest)("is not invented", () => {
    const pages = pagesUnder({});
    expect(pages.map(clonesIn)).toEqual([null, null, null]);
    for (const page of pages) expect(page.querySelector('footer [href^="http"]')).toBeNull();
  });

  it("comes from the workflow, or else from package.json", () => {
    expect(repositoryAddress(WORKFLOW, "https://git.example/other/kit")).toBe(ADDRESS);
    expect(repositoryAddress({}, { url: `git+${ADDRESS}.git` })).toBe(ADDRESS);
  });

  it.each(["team/kit", "git@git.example:team/kit.git", "https://git.example/team/my kit"])(
    "is refused in the form %s",
    (address) => {
      expect(() => repositoryAddress({}, address)).toThrow(`NAME, but got "${address}"`);
    },
  );
});
