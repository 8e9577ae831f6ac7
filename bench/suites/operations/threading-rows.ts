/** The rows of threading. They have a program of their own, since importing it slows down every goroutine. */

import { programSet as awaits } from "../channels/programs/ours-async.ts";
import { OPERATIONS, parkThreads, startAndJoin } from "../threading/program-set.ts";
import { channelRow } from "./channel-rows.ts";
import { heap, type Row, type Rows, SIZE, summing, timed } from "./row.ts";

const THREADS = 10_000;

export const THREADING_ROWS: Rows = new Map([
  ...Object.entries(OPERATIONS).map(([name, { program, expected }]): [string, Row] => [
    `threading/${name}`,
    timed(program, { size: SIZE, operations: SIZE, expected: expected(SIZE) }),
  ]),
  ["threading/go", channelRow(awaits, "spawn-100") as Row],
  ["threading/start", summing(startAndJoin, THREADS)],
  ["threading/memory", heap(parkThreads, THREADS)],
]);
