/**
 * The most important answers as sentences: goroutine-kit or Go, goroutines or threads, goroutine-kit or other
 * libraries.
 */

import type { Answer, AnsweredSuite } from "../src/cli/compare/rounds/result-set.ts";
import { figure } from "../src/cli/compare/text/words.ts";

/** Returns one sentence for each question that the run has answered. */
export function headlinesOf(suites: readonly AnsweredSuite[]): readonly string[] {
  return [oursOrGo(suites), goroutinesOrThreads(suites), oursOrLibraries(suites)].flatMap(
    (sentence) => sentence ?? [],
  );
}

/** Compares both kinds of goroutines with Go over all channel workloads. */
function oursOrGo(suites: readonly AnsweredSuite[]): string | undefined {
  const rows = suites.find(({ name }) => name === "channels")?.rows ?? [];
  const answers = rows.flatMap((row) => row.answers).filter(({ other }) => other === "go-1");
  const counts = [
    { title: "generators", name: "ours-generator" },
    { title: "async functions", name: "ours-async" },
  ].flatMap(({ title, name }) => {
    const of = answers.filter(({ one }) => one === name);
    return of.length === 0 ? [] : [`in ${winsOf(of, `workloads with ${title}`)}`];
  });
  if (counts.length === 0) return undefined;
  return `Channels on one core: goroutine-kit is faster than Go ${counts.join(", and ")}.`;
}

/** Compares the two Raft implementations. */
function goroutinesOrThreads(suites: readonly AnsweredSuite[]): string | undefined {
  const rows = suites.find(({ name }) => name === "raft")?.rows ?? [];
  const answer = rows
    .find(({ name }) => name === "commit-throughput")
    ?.answers.find(({ one, other }) => one === "csp-event-loop" && other === "threads-event-loop");
  return answer && `Raft written with goroutines: ${answer.words}.`;
}

function oursOrLibraries(suites: readonly AnsweredSuite[]): string | undefined {
  const row = suites
    .find(({ name }) => name === "channels")
    ?.rows.find(({ name }) => name === "ping-pong");
  const libraries = row?.subjects.filter(({ side }) => side === "library") ?? [];
  const answers = row?.answers.filter(({ other }) => libraries.some(({ name }) => name === other));
  if (answers === undefined || answers.length === 0) return undefined;
  return `Ping-pong with async functions: goroutine-kit is faster than ${winsOf(answers, "other libraries")}.`;
}

/** For example "5 of 7 other libraries (up to 3.1 x as fast)". */
function winsOf(answers: readonly Answer[], what: string): string {
  const won = answers.flatMap(({ verdict, ratio }) =>
    verdict === "better" && ratio ? ratio.mean : [],
  );
  const most = won.length === 0 ? "" : ` (up to ${figure(Math.max(...won))} x as fast)`;
  return `${won.length} of ${answers.length} ${what}${most}`;
}
