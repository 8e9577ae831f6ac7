/**
 * The figures of a run in the README: the paper's answer with its chart, and a few figures beside those of others.
 *
 * Invariant: the choice of figures is fixed, so a loss is shown like a win.
 */

import { idiomsInWords, languagesInWords, twinsInBrief } from "../../site/paper/answer.ts";
import { idiomsChart } from "../../site/paper/small-raft.ts";
import type { ResultSet } from "../../src/measure/results.ts";
import { rowIn } from "../../src/measure/text/answers.ts";
import { amount } from "../../src/measure/text/words.ts";

/** A line of the table: its title, its `suite/row`, our program, and the other one with its name. */
type Contest = readonly [title: string, row: string, ours: string, theirs: string, name: string];

const ETCD = ["csp-event-loop", "etcd-raft", "etcd's raft"] as const;

const CONTESTS: readonly Contest[] = [
  ["Raft commits, 256 clients", "raft/commit-throughput", ...ETCD],
  ["The same with commands of 128 bytes", "raft/commit-throughput-128-bytes", ...ETCD],
  ["The same with tuned garbage collectors", "raft/commit-throughput-tuned-gc", ...ETCD],
  ["A round trip over two channels", "channels/ping-pong", "ours-async", "go-1", "Go"],
  ["A value through a buffered channel", "channels/stream-128", "ours-async", "go-1", "Go"],
  ["An object to another thread", "parallel/stream-128-object", "ours-async", "go-free", "Go"],
  ["Channels and `select`, gzipped", "weight/bundle-select", "goroutine-kit", "ts-chan", "ts-chan"],
];

/** Returns the README with these results between its markers. */
export function withHeadlines(readme: string, results: ResultSet): string {
  const answered = withSection(readme.replaceAll("\r\n", "\n"), "answer", answerOf(results));
  return withSection(answered, "figures", figuresOf(results));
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
  const sentences = [languagesInWords, idiomsInWords, twinsInBrief].map((inWords) =>
    inWords(results),
  );
  const chart = idiomsChart(results);
  return [
    sentences.flatMap((sentence) => (sentence === "" ? [] : `- ${sentence}`)).join("\n"),
    ...(chart === undefined
      ? []
      : [`![${chart.title}, by language and idiom](docs/charts/${chart.name}.svg)`]),
  ].join("\n\n");
}

function figuresOf({ suites, machine, versions }: ResultSet): string {
  const lines = CONTESTS.flatMap(([title, id, ours, theirs, name]) => {
    const row = rowIn(suites, id);
    const [own, other] = [ours, theirs].map((subject) => {
      const summary = row?.subjects.find((each) => each.name === subject)?.summary;
      return row && summary && amount(summary.median, row.unit);
    });
    return own && other ? `| ${title} | ${own} | ${other} | ${name} |` : [];
  });
  const runtimes = ["Node", "Go", "Python"].flatMap((name) =>
    versions[name] === undefined ? [] : `${name} ${versions[name]}`,
  );
  return [
    "| | goroutine-kit | Other | |",
    "|---|---:|---:|---|",
    ...lines,
    "",
    `Medians on ${machine.cores} cores of ${machine.cpu}, with ${runtimes.join(", ")}.`,
  ].join("\n");
}
