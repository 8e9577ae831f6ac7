// The entry points share one runtime, and reports name this file and none of the package's.

import assert from "node:assert/strict";
import { background, chan, dump, go, NumGoroutine, trace, withCancel } from "goroutine-kit";
import { withCancel as withCancelOfContext } from "goroutine-kit/context";
import { recv } from "goroutine-kit/gen";
import { observe } from "goroutine-kit/observe";
import { explore } from "goroutine-kit/testing";
import { Event } from "goroutine-kit/threading";

async function check() {
  assert.equal(withCancelOfContext, withCancel);
  const reasons = [];
  const stop = observe({ parked: ({ reason }) => void reasons.push(reason) });
  const event = new Event();
  const waited = event.wait();
  event.set();
  await waited;
  stop();
  assert.deepEqual(reasons, ["Event.wait"]);

  trace();
  const failure = await explore(3, async () => {
    await chan().recv();
  }).then(() => "no deadlock", String);
  assert.match(failure, /one-runtime\.[cm]js:\d+/);
  assert.doesNotMatch(failure, /goroutine-kit[\\/]dist/);

  const [ctx, cancel] = withCancel(background());
  const before = NumGoroutine();
  go(function* () {
    yield* recv(ctx.done());
  });
  await new Promise((resolve) => setTimeout(resolve));
  assert.equal(NumGoroutine(), before + 1);
  assert.match(dump(), /one-runtime\.[cm]js:\d+/);
  assert.doesNotMatch(dump(), /goroutine-kit[\\/]dist/);
  cancel();
}

check().catch((error) => {
  console.error(error);
  process.exit(1);
});
