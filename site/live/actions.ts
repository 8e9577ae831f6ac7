/**
 * The reader's actions on both clusters, and their encoding in the URL: `#7/700w/1060k3/@1200` means seed 7, a write
 * at 700 ms, node 3 powered off at 1060 ms, shown at 1200 ms.
 *
 * Invariants:
 * - Decoding an encoded URL gives the same scene.
 * - No two actions of a scene have the same time. Those of one millisecond follow each other within it.
 */

export const NODES = 5;
export const EVERYONE: readonly number[] = Array.from({ length: NODES }, (_, i) => i + 1);

/** The letter of each kind of action in the URL. */
const LETTERS = {
  kill: "k",
  start: "s",
  cut: "c",
  join: "j",
  slow: "l",
  write: "w",
  remove: "x",
  add: "m",
} as const;

export type ActionKind = keyof typeof LETTERS;

export interface Action {
  readonly atMs: number;
  readonly kind: ActionKind;
  /** The node concerned; 0 for a write to the current leader. */
  readonly node: number;
  /** The other end of a link; 0 for all links of `node`. */
  readonly peer: number;
  /** The value of a write: a, b, c and so on. */
  readonly text: string;
}

/** The decoded URL. */
export interface Scene {
  readonly seed: number;
  readonly actions: readonly Action[];
  /** The time to show; null to play from the beginning. */
  readonly atMs: number | null;
}

/** Limits what a URL can ask for, since longer runs take long to compute. */
const LAST_MS = 60_000;
const MAX_ACTIONS = 60;
const FIRST_SEED = 7;
/** The time between the actions of one millisecond. A leader logs a write within it, and `MAX_ACTIONS` of them fit. */
const TURN_MS = 1 / 64;

const KINDS: ReadonlyMap<string, ActionKind> = new Map(
  Object.entries(LETTERS).map(([kind, letter]) => [letter, kind as ActionKind]),
);

export function toHash({ seed, actions, atMs }: Scene): string {
  const words = actions.map(
    ({ atMs: ms, kind, node, peer }) =>
      `${Math.floor(ms)}${LETTERS[kind]}${node || ""}${peer || ""}`,
  );
  const moment = atMs === null ? [] : [`@${Math.floor(atMs)}`];
  return `#${[seed, ...words, ...moment].join("/")}`;
}

/** Says why a URL cannot hold the scene; undefined if it can. */
export function whyNoLink({ actions, atMs }: Scene): string | undefined {
  if (Math.floor(Math.max(atMs ?? 0, actions.at(-1)?.atMs ?? 0)) > LAST_MS)
    return `Not copied: a link holds only the first ${LAST_MS / 1000} seconds`;
  if (actions.length > MAX_ACTIONS) return `Not copied: a link holds only ${MAX_ACTIONS} actions`;
  return undefined;
}

/** Decodes a URL and ignores invalid parts. */
export function fromHash(hash: string): Scene {
  const [first = "", ...words] = hash.replace(/^#/, "").split("/");
  const actions: Action[] = [];
  let atMs: number | null = null;
  for (const word of words) {
    if (/^@\d{1,5}$/.test(word)) atMs = Math.min(Number(word.slice(1)), LAST_MS);
    const action = actionOf(word);
    if (action !== null && actions.length < MAX_ACTIONS) actions.push(action);
  }
  const seed = /^\d{1,9}$/.test(first) ? Number(first) : FIRST_SEED;
  return { seed, actions: inTurn(actions), atMs };
}

function actionOf(word: string): Action | null {
  const [, ms = "", letter = "", node = "0", peer = "0"] =
    /^(\d{1,5})([a-z])([1-5])?([1-5])?$/.exec(word) ?? [];
  const kind = KINDS.get(letter);
  if (kind === undefined || Number(ms) > LAST_MS) return null;
  if (node === "0" && kind !== "write") return null;
  return { atMs: Number(ms), kind, node: Number(node), peer: Number(peer), text: "" };
}

/** Sorts the actions by millisecond, and gives each its own time and each write its letter. */
export function inTurn(actions: readonly Action[]): Action[] {
  let [writes, freeMs] = [0, 0];
  return actions
    .toSorted((one, other) => Math.floor(one.atMs) - Math.floor(other.atMs))
    .map((action) => {
      const atMs = Math.max(Math.floor(action.atMs), freeMs);
      freeMs = atMs + TURN_MS;
      const text = action.kind === "write" ? String.fromCharCode(97 + (writes++ % 26)) : "";
      return { ...action, atMs, text };
    });
}

/** The actions in the same millisecond as `ms`. */
export function actionsAt(actions: readonly Action[], ms: number): Action[] {
  return actions.filter(({ atMs }) => Math.floor(atMs) === Math.floor(ms));
}

/** Links that are cut or slow, by `linkOf`. */
export interface Links {
  readonly cut: ReadonlySet<string>;
  readonly slow: ReadonlySet<string>;
}

/** The key of a link, the same for both directions. */
export function linkOf(one: number, other: number): string {
  return one < other ? `${one}-${other}` : `${other}-${one}`;
}

/** The links that an action affects. */
export function linksOf({ node, peer }: Pick<Action, "node" | "peer">): string[] {
  const peers = peer > 0 ? [peer] : EVERYONE;
  return peers.filter((other) => other !== node).map((other) => linkOf(node, other));
}

/** The state of the links after all actions until `ms`. */
export function linksAt(actions: readonly Action[], ms: number): Links {
  const [cut, slow] = [new Set<string>(), new Set<string>()];
  for (const action of actions) {
    const { atMs, kind } = action;
    if (atMs > ms || (kind !== "cut" && kind !== "join" && kind !== "slow")) continue;
    for (const link of linksOf(action)) {
      cut.delete(link);
      slow.delete(link);
      if (kind === "cut") cut.add(link);
      if (kind === "slow") slow.add(link);
    }
  }
  return { cut, slow };
}
