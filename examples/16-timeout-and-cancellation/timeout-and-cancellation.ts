// A context closes its `done` channel when it ends, and a
// select can wait for that along with other cases.

import {
  background,
  type Context,
  chan,
  DeadlineExceeded,
  errorIs,
  go,
  main,
  type RecvChan,
  recv,
  select,
  withCancel,
  withTimeout,
} from "goroutine-kit";

const HOUR_MS = 3_600_000;

async function ask(ctx: Context, answers: RecvChan<number>): Promise<string> {
  const event = await select({
    answer: recv(answers),
    done: recv(ctx.done()),
  });
  if (event.case === "answer") return `the answer is ${event.value}`;
  if (errorIs(ctx.err(), DeadlineExceeded)) return "timed out";
  return "cancelled";
}

main(async () => {
  const answers = chan<number>();
  go(async () => answers.send(42));
  let [ctx, cancel] = withTimeout(background(), HOUR_MS);
  console.log(await ask(ctx, answers));
  cancel();

  [ctx, cancel] = withTimeout(background(), 10);
  console.log(await ask(ctx, answers));
  cancel();

  [ctx, cancel] = withCancel(background());
  go(cancel);
  console.log(await ask(ctx, answers));
});
