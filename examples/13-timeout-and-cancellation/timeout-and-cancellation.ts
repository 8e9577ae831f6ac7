// Every blocking call accepts a context, and throws the
// context's error when the context ends. Here the call is
// a receive.

import {
  background,
  Canceled,
  type Context,
  chan,
  DeadlineExceeded,
  errorIs,
  go,
  main,
  type RecvChan,
  withCancel,
  withTimeout,
} from "goroutine-kit";

const HOUR_MS = 3_600_000;

async function ask(ctx: Context, answers: RecvChan<number>): Promise<string> {
  try {
    return `the answer is ${await answers.recv(ctx)}`;
  } catch (error) {
    if (errorIs(error, DeadlineExceeded)) return "timed out";
    if (errorIs(error, Canceled)) return "cancelled";
    throw error;
  }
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
