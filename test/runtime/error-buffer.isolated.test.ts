// A worker's report is printed once, whether its output or the exit of the main thread comes first.

import { expect, it } from "vitest";
import {
  newErrorBuffer,
  post,
  postedTexts,
  withdrawPrinted,
} from "../../src/runtime/platform/error-buffer.ts";

it("keeps a text that a worker has printed until the main thread has seen it", () => {
  const errorBuffer = newErrorBuffer();
  post(errorBuffer, "disk full").handOver();
  withdrawPrinted(errorBuffer, "other output\n");
  expect(postedTexts(errorBuffer)).toEqual(["disk full"]);
  withdrawPrinted(errorBuffer, Buffer.from("disk full\n"));
  expect(postedTexts(errorBuffer)).toEqual([]);
});

it("takes back one of several equal texts for each that is printed, and none that was not handed over", () => {
  const errorBuffer = newErrorBuffer();
  post(errorBuffer, "disk full");
  for (let n = 0; n < 2; n++) post(errorBuffer, "disk full").handOver();
  withdrawPrinted(errorBuffer, "disk full\n");
  expect(postedTexts(errorBuffer)).toHaveLength(2);
  withdrawPrinted(errorBuffer, "disk full\ndisk full\n");
  expect(postedTexts(errorBuffer)).toHaveLength(1);
});

it("keeps any characters, and recognises the beginning of a text that was too long", () => {
  const errorBuffer = newErrorBuffer();
  const text = `é${"😀".repeat(5000)}`;
  post(errorBuffer, text).handOver();
  expect(postedTexts(errorBuffer)).toEqual([`é${"😀".repeat(2046)}`]);
  withdrawPrinted(errorBuffer, Buffer.from(text));
  expect(postedTexts(errorBuffer)).toEqual([]);
});
