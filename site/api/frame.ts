/** A typedoc plugin that adds the site's header, footer and style to the API documentation. */

import { type Application, JSX } from "typedoc";
import { siteAssets, siteFooter, siteHeader } from "../layout/layout.ts";

export function load({ renderer: { hooks } }: Application): void {
  hooks.on("head.end", ({ page }) => raw(siteAssets(`api/${page.url}`, "api")));
  hooks.on("body.begin", ({ page }) => raw(siteHeader(`api/${page.url}`)));
  hooks.on("body.end", ({ page }) => raw(siteFooter(`api/${page.url}`)));
  hooks.on("content.begin", () => raw('<main id="main-content">'));
  hooks.on("content.end", () => raw("</main>"));
}

function raw(html: string): JSX.Element {
  return JSX.createElement(JSX.Raw, { html });
}
