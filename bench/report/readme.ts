/**
 * The figures of a run in the README: the two Rafts, the table against other packages, and the paper's answer.
 *
 * Invariant: the lines of the table are fixed, so a loss is shown like a win.
 */

import { idiomsInWords, languagesInWords } from "../../site/paper/answer.ts";
import { PROSE } from "../../site/paper/phrasing.ts";
import { answerBetween, rowIn } from "../../src/measure/report/answers.ts";
import { figureOf } from "../../src/measure/report/words.ts";
import type { ResultSet } from "../../src/measure/results.ts";
import { pairCells, tableOf } from "./tables.ts";

/** An ability, as the documentation of the two packages states it. The better side is bold. */
type Ability = readonly [title: string, ours: string, theirs: string];

/** A measurement: its title, its `suite/row`, our program and theirs. */
type Contest = readonly [title: string, row: string, ours: string, theirs: string];

interface Peer {
  readonly link: string;
  readonly abilities: readonly Ability[];
  readonly contests: readonly Contest[];
}

const OURS = "goroutine-kit";

const TWINS = ["csp-event-loop", "threads-event-loop"] as const;
const WINNERS: Readonly<Record<string, string>> = { better: "goroutines", worse: "threads" };
const RAFT_ROWS = {
  "Commits per CPU second, 256 clients": "raft/commit-throughput",
  "Latency, 1 client": "raft/commit-latency",
};

const PEERS: readonly Peer[] = [
  {
    link: "[ts-chan](https://github.com/joeycumines/ts-chan)",
    abilities: [["locks, deadlock reports", "**yes**", "no"]],
    contests: [
      ["round trip", "channels/ping-pong", "ours-async", "ts-chan-unsafe"],
      ["`select`", "channels/select-2", "ours-async", "ts-chan-unsafe"],
      ["bundle size, `select`", "weight/bundle-select", OURS, "ts-chan"],
    ],
  },
  {
    link: "[Effection](https://frontside.com/effection)",
    abilities: [
      ["tasks can use `await`", "**yes**", "no"],
      ["tasks end with their parent", "opt-in", "**always**"],
    ],
    contests: [
      ["round trip, generators", "everyday/ping-pong", "ours", "effection"],
      ["bundle size, generators", "weight/bundle-generators", OURS, "effection"],
    ],
  },
  {
    link: "[p-limit](https://github.com/sindresorhus/p-limit)",
    abilities: [["priorities and weights, `withLock`", "**yes**", "no"]],
    contests: [
      ["limited call, `withLock`", "everyday/limit", "ours", "p-limit"],
      ["bundle size, `withLock`", "weight/bundle-limit", OURS, "p-limit"],
    ],
  },
  {
    link: "[p-map](https://github.com/sindresorhus/p-map)",
    abilities: [],
    contests: [
      ["map of 4 items", "everyday/map-small", "ours", "p-map"],
      ["map over an async source, per item", "everyday/map-source", "ours", "p-map"],
    ],
  },
  {
    link: "[piscina](https://github.com/piscinajs/piscina)",
    abilities: [],
    contests: [
      [
        "occasional worker call, CPU time",
        "everyday/sparse-calls-warm",
        "ours-sparse",
        "piscina-sparse",
      ],
      [
        "1 MB transferred to a worker and back",
        "everyday/echo-transfer",
        "ours-worker",
        "piscina-worker",
      ],
    ],
  },
];

/** Returns the README with these results between its markers. */
export function withHeadlines(readme: string, results: ResultSet): string {
  const answered = withSection(readme.replaceAll("\r\n", "\n"), "answer", answerOf(results));
  return withSection(
    withSection(answered, "rafts", raftsOf(results)),
    "figures",
    figuresOf(results),
  );
}

function withSection(readme: string, name: string, text: string): string {
  const [start, end] = [
    `<!-- ${name}: written by npm run reference -->`,
    `<!-- end of ${name} -->`,
  ];
  const [before = "", rest = ""] = readme.split(start);
  if (!rest.includes(end)) throw new Error(`the README lacks ${start} or ${end}`);
  return `${before}${start}\n\n${text}\n\n${rest.slice(rest.indexOf(end))}`;
}

function answerOf(results: ResultSet): string {
  return [languagesInWords(results, PROSE), idiomsInWords(results, PROSE)]
    .filter(Boolean)
    .join("\n");
}

function raftsOf({ suites }: ResultSet): string {
  const lines = Object.entries(RAFT_ROWS).flatMap(([title, id]) => {
    const row = rowIn(suites, id);
    const answer = row && answerBetween(row, ...TWINS);
    if (row === undefined || answer === undefined) return [];
    const figures = TWINS.map((twin) =>
      figureOf(
        row,
        row.subjects.find(({ name }) => name === twin),
      ),
    );
    return [
      [title, ...figures, pairCells(row, answer)[1] ?? "", WINNERS[answer.verdict] ?? "none"],
    ];
  });
  return tableOf(["", "Goroutines", "Threads", "Speed ratio", "Winner"], lines);
}

function figuresOf(results: ResultSet): string {
  const lines = PEERS.flatMap(({ link, abilities, contests }) => [
    [`**${link}**`],
    ...abilities,
    ...contests.flatMap((contest) => lineOf(results, contest)),
  ]);
  return tableOf(["Against", "Ours", "Theirs"], lines);
}

function lineOf({ suites }: ResultSet, [title, id, ours, theirs]: Contest): readonly Ability[] {
  const row = rowIn(suites, id);
  const verdict = row && answerBetween(row, ours, theirs)?.verdict;
  if (row === undefined || verdict === undefined) return [];
  const cellOf = (name: string, hasWon: boolean): string => {
    const found = row.subjects.find((subject) => subject.name === name);
    // A figure stays on one line with its unit.
    const text = figureOf(row, found).replace(" ", "\u00a0");
    return hasWon ? `**${text}**` : text;
  };
  return [[title, cellOf(ours, verdict === "better"), cellOf(theirs, verdict === "worse")]];
}
