/** A typedoc plugin that adds the site's header, footer, style and code colours to the API documentation, and links it to the guides. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Application, Converter, JSX, RendererEvent } from "typedoc";
import { highlighted } from "../../bench/report/document/highlight.ts";
import { languageOf } from "../layout/languages.ts";
import { siteAssets, siteFooter, siteHeader } from "../layout/layout.ts";
import { withSectionLinks } from "./sections.ts";

export function load(app: Application): void {
  // Typedoc resets its options after it has loaded the plugins.
  app.on(Application.EVENT_BOOTSTRAP_END, () => {
    app.options.setValue("markdownItLoader", (parser) => void parser.set({ highlight }));
  });
  app.converter.on(Converter.EVENT_RESOLVE, (_, { comment }) => {
    const tags = comment?.blockTags.flatMap(({ content }) => content) ?? [];
    // The page of every export is two folders below the site's root.
    for (const part of [...(comment?.summary ?? []), ...tags])
      part.text = withSectionLinks(part.text, (page) => `../../guides/${page}.html`);
  });
  const { hooks } = app.renderer;
  hooks.on("head.end", ({ page }) => raw(siteAssets(`api/${page.url}`, "api")));
  hooks.on("body.begin", ({ page }) => raw(siteHeader(`api/${page.url}`)));
  hooks.on("body.end", ({ page }) => raw(siteFooter(`api/${page.url}`)));
  hooks.on("content.begin", () => raw('<main id="main-content">'));
  hooks.on("content.end", () => raw("</main>"));
  app.renderer.on(RendererEvent.END, ({ outputDirectory }) =>
    scrollOnlyOnArrival(join(outputDirectory, "assets/main.js")),
  );
}

/** Typedoc's script scrolls to the hash on every load, which after Back or a reload loses the reader's place. */
function scrollOnlyOnArrival(script: string): void {
  const method = "scrollToHash(){";
  const guard = 'if(performance.getEntriesByType("navigation")[0]?.type!=="navigate")return;';
  const text = readFileSync(script, "utf8");
  if (!text.includes(method)) throw new Error(`${script} no longer has the method scrollToHash`);
  writeFileSync(script, text.replace(method, method + guard));
}

function highlight(code: string, fence: string): string {
  return `<pre tabindex="0"><code>${highlighted(code.trimEnd(), languageOf(fence))}</code></pre>`;
}

function raw(html: string): JSX.Element {
  return JSX.createElement(JSX.Raw, { html });
}
