// Correct tests of code that calls a module's debounced function pass under `explore`.

import assert from "node:assert/strict";
import { test } from "node:test";
import { sleep, WaitGroup } from "goroutine-kit";
import { explore } from "goroutine-kit/testing";
import debounce from "lodash/debounce.js";

test("a run may end while a save is pending", async () => {
  const saveSoon = debounce(() => {}, 1000);
  await explore(100, async () => {
    const clicks = new WaitGroup();
    for (const _ of ["a", "b"]) clicks.go(async () => saveSoon());
    await clicks.wait();
  });
});

test("each run that waits for the save sees it", async () => {
  let saves = 0;
  const saveSoon = debounce(() => saves++, 1000);
  await explore(100, async () => {
    saves = 0;
    saveSoon();
    saveSoon();
    await sleep(1500);
    assert.equal(saves, 1);
  });
});

test("a watchdog that each run keeps waiting never fires", async () => {
  let barks = 0;
  const kick = debounce(() => barks++, 5000);
  await explore(100, async () => {
    for (let second = 0; second < 12; second++) {
      await sleep(1000);
      kick();
    }
  });
  assert.equal(barks, 0);
});
