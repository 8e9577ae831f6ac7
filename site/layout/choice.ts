/** Tabs made of radio buttons, so that a style sheet can switch between them without JavaScript. */

/** `titles` has the HTML of each tab, whose button gets the id `name-key`. */
export function choice(
  name: string,
  titles: Readonly<Record<string, string>>,
  selected: string | undefined = Object.keys(titles)[0],
): string {
  const buttons = Object.entries(titles).map(
    ([key, title]) =>
      `<input type="radio" name="${name}" id="${name}-${key}"${key === selected ? " checked" : ""}><label for="${name}-${key}">${title}</label>`,
  );
  return `<div class="choice ${name}s">${buttons.join("")}</div>`;
}
