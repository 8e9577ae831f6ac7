// isLinearizable, with which the tests of channels check histories.

import { describe, expect, it } from "vitest";
import { isLinearizable, type Operation } from "./history.ts";

const send = (value: number, began: number, ended: number): Operation => ({
  kind: "send",
  value,
  ok: true,
  began,
  ended,
});
const recv = (value: number, began: number, ended: number): Operation => ({
  ...send(value, began, ended),
  kind: "recv",
});
const failed = (operation: Operation): Operation => ({ ...operation, value: undefined, ok: false });
const close = (began: number, ended: number): Operation => ({
  ...send(0, began, ended),
  kind: "close",
});

describe("isLinearizable accepts a history", () => {
  it.each<[string, number, Operation[]]>([
    [
      "values are received in the order of their sends",
      2,
      [send(1, 0, 1), send(2, 2, 3), recv(1, 4, 5), recv(2, 6, 7)],
    ],
    [
      "values of concurrent sends are received in either order",
      2,
      [send(1, 0, 3), send(2, 1, 2), recv(2, 4, 5), recv(1, 6, 7)],
    ],
    ["an unbuffered send and its receive overlap", 0, [send(1, 0, 2), recv(1, 1, 3)]],
    [
      "a buffered value is received after the close",
      1,
      [send(1, 0, 1), close(2, 3), recv(1, 4, 5), failed(recv(0, 6, 7))],
    ],
    ["a send fails that was waiting at the close", 0, [failed(send(1, 0, 3)), close(1, 2)]],
  ])("in which %s", (_name, capacity, operations) => {
    expect(isLinearizable(operations, capacity)).toBe(true);
  });
});

describe("isLinearizable rejects a history", () => {
  it.each<[string, number, Operation[]]>([
    [
      "one value overtakes another",
      2,
      [send(1, 0, 1), send(2, 2, 3), recv(2, 4, 5), recv(1, 6, 7)],
    ],
    ["a value is received twice", 1, [send(1, 0, 1), recv(1, 2, 3), recv(1, 4, 5)]],
    ["a value is received before it is sent", 1, [recv(1, 0, 1), send(1, 2, 3)]],
    ["an unbuffered send ends before its receive begins", 0, [send(1, 0, 1), recv(1, 2, 3)]],
    [
      "the buffer exceeds its capacity",
      1,
      [send(1, 0, 1), send(2, 2, 3), recv(1, 4, 5), recv(2, 6, 7)],
    ],
    [
      "a receive reports a drained channel that still holds a value",
      1,
      [send(1, 0, 1), close(2, 3), failed(recv(0, 4, 5)), recv(1, 6, 7)],
    ],
    ["a receive fails without a close", 1, [failed(recv(0, 0, 1))]],
    ["two closes succeed", 1, [close(0, 1), close(2, 3)]],
  ])("in which %s", (_name, capacity, operations) => {
    expect(isLinearizable(operations, capacity)).toBe(false);
  });
});
