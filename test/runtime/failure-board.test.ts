// A worker's report is printed once, whether the worker or the exit of the main thread comes first.

import { expect, it } from "vitest";
import { claimTexts, newBoard, post } from "../../src/runtime/platform/failure-board.ts";

it("leaves a text to the main thread if that has claimed it", () => {
  const board = newBoard();
  const notice = post(board, "disk full");
  expect([claimTexts(board), notice.claim()]).toEqual([["disk full"], false]);
});

it("leaves a text to the worker if that has claimed it", () => {
  const board = newBoard();
  const notice = post(board, "disk full");
  expect(notice.claim()).toBe(true);
  notice.withdraw();
  expect(claimTexts(board)).toEqual([]);
});
