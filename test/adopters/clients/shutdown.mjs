// A shutdown cancels a client's call. The server sees that, and the client's own way to report it is no failure.

import assert from "node:assert/strict";
import { once } from "node:events";
import { after, test } from "node:test";
import { background, Canceled, errgroup, errorIs, sleep, withCancel } from "goroutine-kit";
import { map, retry } from "goroutine-kit/pipeline";
import { clients, close, openStream, servers } from "./clients.mjs";

after(close);

/** Starts `work` under a context, and cancels that once its call hangs. Returns the error of `work`. */
async function errorAtShutdown(work) {
  const [running, shutDown] = withCancel(background());
  const [hanging, closed] = [once(servers, "hanging"), once(servers, "closed")];
  const ended = work(running).catch((error) => error);
  await hanging;
  shutDown();
  await closed;
  return ended;
}

for (const [name, { hang }] of Object.entries(clients)) {
  test(`${name}: the wait of an errgroup throws Canceled`, async () => {
    const error = await errorAtShutdown(async (running) => {
      const [group, ctx] = errgroup.withContext(running);
      await group.go(() => sleep(60_000, ctx));
      // Its error comes second.
      await group.go(() => hang(ctx.signal).finally(() => sleep(1)));
      await group.wait();
    });
    assert.equal(error, Canceled);
  });

  test(`${name}: errorIs accepts the error of wait if the client's own comes first`, async () => {
    const error = await errorAtShutdown(async (running) => {
      const [group, ctx] = errgroup.withContext(running);
      await group.go(() => hang(ctx.signal));
      await group.wait();
    });
    assert.ok(errorIs(error, Canceled));
  });

  test(`${name}: the disposal of an errgroup throws nothing`, async () => {
    const [hanging, closed] = [once(servers, "hanging"), once(servers, "closed")];
    const [group, ctx] = errgroup.withContext(background());
    await group.go(() => hang(ctx.signal));
    await hanging;
    await group[Symbol.asyncDispose]();
    await closed;
  });

  test(`${name}: retry throws Canceled, and makes no further attempt`, async () => {
    let attempts = 0;
    const attempt = (number, ctx) => {
      attempts = number;
      return hang(ctx.signal);
    };
    assert.equal(await errorAtShutdown((running) => retry(attempt, {}, running)), Canceled);
    assert.equal(attempts, 1);
  });

  test(`${name}: map throws Canceled`, async () => {
    const work = async (running) =>
      await map([1, 2], (_, ctx) => hang(ctx.signal), { limit: 1 }, running);
    assert.equal(await errorAtShutdown(work), Canceled);
  });
}

test("openai: a stream that retry has returned ends, also after a garbage collection", async () => {
  const [running, shutDown] = withCancel(background());
  const closed = once(servers, "closed");
  const stream = await retry((_, ctx) => openStream(ctx.signal), {}, running);
  const events = [];
  for await (const { id } of stream) {
    events.push(id);
    await sleep(1);
    gc();
    shutDown();
  }
  await closed;
  assert.deepEqual(events, ["first"]);
});
