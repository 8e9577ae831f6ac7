/**
 * The home page's pictures: a Raft cluster, and how one of its nodes waits in each style. They take their colours from
 * the page, and each is narrow enough to keep its type size on a phone.
 */

const WIDTH = 340;
const HEIGHT = 170;
const MIDDLE = HEIGHT / 2;

/** The kinds of event that a node waits for, with the height of each one's row. */
const EVENTS = [
  ["messages", MIDDLE - 52],
  ["clients", MIDDLE],
  ["timer", MIDDLE + 52],
] as const;

const NODES = 5;
const DISC = 20;

export function clusterPicture(): string {
  const places = Array.from({ length: NODES }, (_, i) => {
    const angle = (i / NODES) * 2 * Math.PI;
    return {
      x: Math.round(WIDTH / 2 + 125 * Math.sin(angle)),
      y: Math.round(91 - 68 * Math.cos(angle)),
    };
  });
  const links = places.flatMap((one, i) =>
    places.slice(i + 1).map((other) => {
      const line = `M${one.x} ${one.y}L${other.x} ${other.y}`;
      return `<path class="${i === 0 ? "wire" : "idle"}" d="${line}"/>`;
    }),
  );
  const discs = places.map(({ x, y }, i) =>
    i === 0
      ? box(x - 38, y, 76, "leader", "solid")
      : `<circle cx="${x}" cy="${y}" r="${DISC}"/><text x="${x}" y="${y}">${i + 1}</text>`,
  );
  return picture("A leader is linked to four other nodes.", [...links, ...discs]);
}

export function selectPicture(): string {
  return picture(
    "Messages, clients and a timer all lead to one select, and from there to the state.",
    [
      ...EVENTS.map(([name, y]) => event(name, y) + wire(76, y, 140, MIDDLE)),
      wire(220, MIDDLE, 282, MIDDLE),
      box(140, MIDDLE, 80, "select", "solid"),
      box(282, MIDDLE, 56, "state"),
    ],
  );
}

export function threadsPicture(): string {
  return picture(
    "Messages, clients and a timer each have a thread, which takes a lock to reach the state.",
    [
      ...EVENTS.map(
        ([name, y]) =>
          event(name, y) +
          wire(76, y, 96, y) +
          wire(168, y, 212, MIDDLE) +
          box(96, y, 72, "thread", "solid"),
      ),
      wire(262, MIDDLE, 282, MIDDLE),
      box(212, MIDDLE, 50, "lock"),
      box(282, MIDDLE, 56, "state"),
    ],
  );
}

function picture(description: string, shapes: readonly string[]): string {
  return `<svg viewBox="0 0 ${WIDTH} ${HEIGHT}" role="img" aria-label="${description}">${shapes.join("")}</svg>`;
}

function event(name: string, y: number): string {
  return `<text class="event" x="70" y="${y}">${name}</text>`;
}

/** A curve that leaves and arrives level. */
function wire(x1: number, y1: number, x2: number, y2: number): string {
  const bend = (x1 + x2) / 2;
  return `<path class="wire" d="M${x1} ${y1}C${bend} ${y1} ${bend} ${y2} ${x2} ${y2}"/>`;
}

/** `y` is the height of the box's centre. */
function box(left: number, y: number, width: number, label: string, kind = "hollow"): string {
  return `<g class="${kind}"><rect x="${left}" y="${y - 18}" width="${width}" height="36" rx="8"/><text x="${left + width / 2}" y="${y}">${label}</text></g>`;
}
