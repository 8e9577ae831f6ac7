// A worker's report is printed once, whether its output or the exit of the main thread comes first.

import { expect, it } from "vitest";
import {
  newBoard,
  post,
  postedTexts,
  withdrawPrinted,
} from "../../src/runtime/platform/failure-board.ts";

it("keeps a text that a worker has printed until the main thread has seen it", () => {
  const board = newBoard();
  post(board, "disk full").handOver();
  withdrawPrinted(board, "other output\n");
  expect(postedTexts(board)).toEqual(["disk full"]);
  withdrawPrinted(board, Buffer.from("disk full\n"));
  expect(postedTexts(board)).toEqual([]);
});

it("takes back one of several equal texts for each that is printed, and none that was not handed over", () => {
  const board = newBoard();
  post(board, "disk full");
  for (let n = 0; n < 2; n++) post(board, "disk full").handOver();
  withdrawPrinted(board, "disk full\n");
  expect(postedTexts(board)).toHaveLength(2);
  withdrawPrinted(board, "disk full\ndisk full\n");
  expect(postedTexts(board)).toHaveLength(1);
});
