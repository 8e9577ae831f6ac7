// Both clusters behave identically under the same actions, and a URL restores a scene.

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  type Action,
  EVERYONE,
  fromHash,
  NODES,
  toHash,
  whyNoLink,
} from "../../../site/live/actions.ts";
import { eventLogOf, SCENARIOS } from "../../../site/live/event-log.ts";
import { History } from "../../../site/live/history.ts";
import { Playback } from "../../../site/live/playback.ts";
import type { Beat, Chunk, Moment, Style } from "../../../site/live/recording.ts";
import { runCluster } from "../../../site/live/run-cluster.ts";
import { stepInWords } from "../../../site/live/step-words.ts";

const END_MS = 3_500;
const STYLES = ["go", "threads"] as const;

async function chunksOf(style: Style, hash: string, untilMs = END_MS): Promise<readonly Chunk[]> {
  const chunks: Chunk[] = [];
  await runCluster({
    ...fromHash(hash),
    style,
    chunkMs: 250,
    give: (chunk) => {
      chunks.push(chunk);
      return chunk.untilMs >= untilMs;
    },
  });
  return chunks;
}

/** All messages with their time. Messages of the same instant may be sent in any order. */
function messagesOf(chunks: readonly Chunk[]): string[] {
  return chunks
    .flatMap(({ flights }) => flights)
    .map(({ sentMs, from, to, kind }) => `${sentMs.toFixed(3).padStart(9)} ${from}>${to} ${kind}`)
    .sort();
}

async function storyText(hash: string, untilMs = END_MS): Promise<string> {
  const chunks = await chunksOf("go", hash, untilMs);
  const moments = chunks.flatMap((chunk) => chunk.moments);
  return eventLogOf(
    moments,
    fromHash(hash).actions,
    chunks.flatMap((chunk) => chunk.unanswered),
  )
    .map(({ text }) => text)
    .join("\n");
}

describe("the lock", () => {
  async function beatsOf(style: Style): Promise<readonly Beat[]> {
    return (await chunksOf(style, "#11/800w", 1_500)).flatMap(({ beats }) => beats);
  }

  it("is held by the inbox thread whenever it handles a message", async () => {
    const steps = (await beatsOf("threads")).filter(({ name, ran }) => name === "inbox" && ran);
    const handled = steps.filter(({ message, next }) => message && next !== "Lock.acquire");
    expect(handled.length).toBeGreaterThan(50);
    expect(handled.filter(({ locked }) => !locked).length).toBe(0);
    expect(stepInWords(handled[0] as Beat)).toMatch(
      /^inbox gets a message .*, takes the free lock, then/,
    );
    expect(steps[0], "before its first message").toMatchObject({ locked: false });
  });

  it("is never held by a goroutine", async () => {
    expect((await beatsOf("go")).some(({ locked }) => locked)).toBe(false);
  });
});

describe("the two clusters", () => {
  it.each([
    ...SCENARIOS.map(({ hash }) => hash),
    "#3/600k1/900k2/1400s1/1500w/2000s2",
    "#12/500l3/800w/1100c2",
    "#7/0k3/0w/0w/0w",
    "#7/800w/800w/800x4/800m4/800w",
    "#7/800w/800w/800w/810k3",
  ])("send the same messages at the same instants: %s", async (hash) => {
    const messages = messagesOf(await chunksOf("go", hash));
    expect(messages.length).toBeGreaterThan(100);
    expect(messagesOf(await chunksOf("threads", hash))).toEqual(messages);
  });

  it.each(STYLES)(
    "show no power for a node that loses it at the instant of a write: %s",
    async (style) => {
      for (let ms = 500; ms < 1000; ms += 25) {
        const chunks = await chunksOf(style, `#11/${ms}w/${ms}k1`, ms + 100);
        const last = chunks.flatMap(({ moments }) => moments).findLast(({ node }) => node === 1);
        expect(last?.role, `at ${ms} ms`).toBe("down");
      }
    },
  );

  it.each(STYLES)("switch a node off and on at one instant in that order: %s", async (style) => {
    for (let ms = 500; ms < 800; ms += 25) {
      const chunks = await chunksOf(style, `#11/${ms}w/${ms}k1/${ms}s1`, ms + 100);
      const own = chunks.flatMap(({ moments }) => moments).filter(({ node }) => node === 1);
      expect(own.at(-1)?.role, `at ${ms} ms`).toBe("follower");
    }
  });

  it("produce the events that the stories announce", async () => {
    const [, dies = "", twoLeaders = "", lost = "", member = "", retried = ""] = SCENARIOS.map(
      ({ hash }) => hash,
    );
    expect(await storyText(dies)).toMatch(
      /Node 3 loses power[^]*voted for node \d: it leads term 2/,
    );
    expect(await storyText(twoLeaders)).toMatch(/The network splits[^]*still believes it leads/);
    expect(await storyText(lost)).toMatch(/drops “b”/);
    expect(await storyText(member)).toMatch(/nodes 1, 3, 4 and 5 are the members now/);
    expect(await storyText(retried)).toMatch(/“a” is on the disks[^]*“a” commits again/);
  });

  it.for(STYLES)("take a removed node back at any time: %s", async (style) => {
    // Node 3 leads.
    for (const node of [2, 3])
      for (const ms of [905, 950, 1000, 1050, 1100, 1200, 1300, 1400, 1500, 1600, 6000]) {
        const hash = `#7/700w/900x${node}/${ms}m${node}/${ms + 1500}w`;
        const moments = (await chunksOf(style, hash, ms + 2500)).flatMap((chunk) => chunk.moments);
        const last = moments.findLast((moment) => moment.node === node);
        const committed = last?.log.slice(0, last.commit).at(-1)?.text;
        expect([last?.voters.length, committed], hash).toEqual([NODES, "b"]);
      }
  });

  it("say that a removed node shuts down, and that a client gives up", async () => {
    expect(await storyText("#7/900x2/2500s2", 4_000)).toMatch(
      /Node 2 learns .* shuts down[^]*Node 2 restarts[^]*Node 2 learns .* shuts down/,
    );
    expect(await storyText("#7/800k1/800k2/800k4/900w", 5_000)).toMatch(
      /write “a” gives up.*: no /,
    );
    expect(await storyText("#7/900w1", 2_000)).toMatch(/gives up.*is not the leader/);
    expect(await storyText("#7/900w", 5_000)).not.toMatch(/gives up/);
  });

  it("do not take the 27th write, which is “a” again, for a retry", async () => {
    const story = await storyText(`#7${"/700w".repeat(26)}/900w`);
    expect(story.match(/“a” is on the disks/g)).toHaveLength(2);
  });
});

describe("the actions of one instant", () => {
  const seed = fc.nat(999);
  /** Also at the start, and while the first election ends. */
  const instant = fc.oneof(fc.constant(0), fc.nat(700), fc.nat(1_500));

  /** The last state of each node on each side, after the actions `words` at `ms`. */
  async function endsOf(seed: number, ms: number, words: readonly string[]) {
    const hash = `#${[seed, ...words.map((word) => ms + word)].join("/")}`;
    const ends = [];
    for (const style of STYLES) {
      const moments = (await chunksOf(style, hash, ms + 5_000)).flatMap((chunk) => chunk.moments);
      ends.push(EVERYONE.map((id) => moments.findLast(({ node }) => node === id) as Moment));
    }
    return ends;
  }

  it("take effect in their order, on both sides", async () => {
    const node = fc.integer({ min: 1, max: NODES });
    const letters = fc.array(fc.constantFrom(..."wwxmkscj".split("")), {
      minLength: 2,
      maxLength: 7,
    });
    await fc.assert(
      fc.asyncProperty(seed, instant, node, letters, async (seed, ms, node, all) => {
        const last = (pair: string) => all.findLast((letter) => pair.includes(letter));
        const words = all.map((letter) => (letter === "w" ? letter : letter + node));
        const writes = all.filter((letter) => letter === "w").length;
        for (const nodes of await endsOf(seed, ms, words)) {
          const [{ log, commit, voters }] = nodes.toSorted((a, b) => b.commit - a.commit) as [
            Moment,
          ];
          // A retried write may commit twice.
          const committed = new Set(
            log.slice(0, commit).flatMap(({ text }) => text.match(/\w/) ?? []),
          );
          expect([...committed].join("")).toBe("abcdefg".slice(0, writes));
          if (last("ks") !== "k" && last("cj") !== "c")
            expect(voters.includes(node)).toBe(last("xm") !== "x");
          if (!all.includes("x")) expect(nodes[node - 1]?.role === "down").toBe(last("ks") === "k");
        }
      }),
      { numRuns: 60 },
    );
  });

  it("keep their order in the millisecond in which a leader is elected", async () => {
    // Node 3 leads from 474.197 ms, between the first and the last of these writes.
    for (const [leader] of await endsOf(7, 474, Array(20).fill("w")))
      expect(leader?.log.map(({ text }) => text).join("")).toBe("abcdefghijklmnopqrst");
  });

  it("leave a node as the last change of members does", async () => {
    for (const node of EVERYONE) {
      const words = ["x", "x", "x", "m", "x"].map((letter) => letter + node);
      for (const nodes of await endsOf(282, 0, words))
        expect(nodes[node % NODES]?.voters).toEqual(EVERYONE.filter((id) => id !== node));
    }
  });

  it("reach the leader's log in their order, whatever their kind", async () => {
    for (const [leader] of await endsOf(7, 800, ["w", "x4", "w"]))
      expect(leader?.log.map(({ text }) => text).join("")).toBe("a±b");
  });
});

describe("stepping", () => {
  async function historyOf(style: Style, hash: string): Promise<History> {
    const worker = { postMessage: () => {} } as unknown as Worker;
    const history = new History({ style, worker, nowMs: () => 0, changed() {}, failed() {} });
    for (const chunk of await chunksOf(style, hash))
      worker.onmessage?.(new MessageEvent("message", { data: { run: 0, chunk } }));
    return history;
  }

  const action = fc
    .tuple(
      fc.nat(15),
      fc.constantFrom(..."kkscjlwxm".split("")),
      fc.integer({ min: 1, max: NODES }),
    )
    .map(([tenths, letter, node]) => `${tenths * 100}${letter}${node}`);
  const actions = fc.array(action, { maxLength: 6 });

  it("goes forward through every event and every step of the node, whichever node is shown", async () => {
    await fc.assert(
      fc.asyncProperty(fc.nat(999), actions, fc.nat(1_500), async (seed, words, fromMs) => {
        const hash = `#${[seed, ...words].join("/")}`;
        const sides = [await historyOf("go", hash), await historyOf("threads", hash)] as const;
        const events = eventLogOf(sides[0].moments(), fromHash(hash).actions, sides[0].unanswered);
        const node = () => 1 + (Math.floor(playback.ms / (10 + seed)) % NODES);
        const playback: Playback = new Playback(sides, { node, events: () => events });
        const runsOf = (id: number) =>
          sides.map((side, i) => side.beatsOf(id)[playback.seen(i, id) - 1]?.runs ?? 0);
        playback.moveTo(fromMs);
        while (playback.ms < 2_400) {
          const [ms, id, runs] = [playback.ms, node(), runsOf(node())];
          playback.stepOn();
          expect(playback.ms).toBeGreaterThanOrEqual(ms);
          expect(events.filter(({ t }) => t > ms && t < playback.ms)).toEqual([]);
          if (node() !== id) continue;
          const taken = Math.max(...runsOf(id).map((count, i) => count - (runs[i] ?? 0)));
          const isOtherStop =
            playback.ms > ms + 999 || events.some(({ t }) => t > ms && t === playback.ms);
          expect(isOtherStop ? [0, 1] : [1]).toContain(taken);
        }
      }),
      { numRuns: 40 },
    );
  });
});

describe("a URL", () => {
  const action = fc.record({
    atMs: fc.nat(60_000),
    kind: fc.constantFrom<Action["kind"]>("kill", "start", "cut", "join", "slow", "remove", "add"),
    node: fc.integer({ min: 1, max: NODES }),
    peer: fc.integer({ min: 0, max: NODES }),
  });

  it("restores the scene that it was made from", async () => {
    await fc.assert(
      fc.property(
        fc.nat(999_999_999),
        fc.array(action, { maxLength: 60 }),
        fc.option(fc.nat(60_000)),
        (seed, actions, atMs) => {
          const scene = fromHash(
            toHash({ seed, actions: actions.map((each) => ({ ...each, text: "" })), atMs }),
          );
          expect(fromHash(toHash(scene))).toEqual(scene);
          expect(scene).toMatchObject({ seed, atMs });
          expect(scene.actions).toHaveLength(actions.length);
        },
      ),
    );
  });

  it("is refused exactly if it would lose a part of the scene", async () => {
    const late = fc.integer({ min: 59_990, max: 60_001 });
    await fc.assert(
      fc.property(late, late, fc.integer({ min: 59, max: 61 }), (atMs, lastMs, length) => {
        const kill: Action = { atMs: lastMs, kind: "kill", node: 1, peer: 0, text: "" };
        const scene = { seed: 7, actions: Array.from({ length }, () => kill), atMs };
        const isWhole = toHash(fromHash(toHash(scene))) === toHash(scene);
        expect(whyNoLink(scene) === undefined).toBe(isWhole);
      }),
    );
  });

  it("gives a valid scene whatever it contains", async () => {
    await fc.assert(
      fc.property(fc.string(), (text) => {
        const { seed, actions } = fromHash(`#${text}`);
        expect(Number.isSafeInteger(seed)).toBe(true);
        expect(actions.length).toBeLessThanOrEqual(60);
      }),
    );
  });
});
