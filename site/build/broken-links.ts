/** Finds the links of the built pages whose file or anchor is missing. */

/** `pages` has the HTML of each page by its file. `exists` reports whether the site has any other file. */
export function brokenLinks(
  pages: ReadonlyMap<string, string>,
  exists: (file: string) => boolean,
): string[] {
  const hasTarget = (from: string, href: string): boolean => {
    const { host, pathname, hash } = new URL(href, `http://site/${from}`);
    if (host !== "site") return true;
    const file = decodeURIComponent(pathname.slice(1));
    const anchor = decodeURIComponent(hash.slice(1));
    // The clusters and the playground keep their state in the hash.
    const isPlace = anchor !== "" && !/^(?:example|code)=|^\d+(?:\/|$)/.test(anchor);
    const page = pages.get(file);
    return page === undefined ? exists(file) : !isPlace || page.includes(` id="${anchor}"`);
  };
  return [...pages].flatMap(([file, html]) =>
    [...html.matchAll(/<(?:a|img)\b[^>]*? (?:href|src)="([^"]*)"/g)].flatMap(([, href = ""]) =>
      hasTarget(file, href) ? [] : `${file}: ${href}`,
    ),
  );
}
