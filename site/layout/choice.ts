/** Tabs made of radio buttons, so that a style sheet can switch between them without JavaScript. */

/** `titles` has the HTML of each tab, whose button gets the id `name-key`. The first is selected. */
export function choice(name: string, titles: Readonly<Record<string, string>>): string {
  const buttons = Object.entries(titles).map(
    ([key, title], i) =>
      `<input type="radio" name="${name}" id="${name}-${key}"${i === 0 ? " checked" : ""}><label for="${name}-${key}">${title}</label>`,
  );
  return `<div class="choice ${name}s">${buttons.join("")}</div>`;
}
