// A select waits for the delay or the end of the context,
// whichever comes first.

import {
  after,
  background,
  type Context,
  chan,
  main,
  recv,
  type SendChan,
  select,
  WaitGroup,
  withCancel,
} from "goroutine-kit";

const replicasMs = { london: 3_600_000, paris: 10, rome: 3_600_000 };

async function ask(ctx: Context, city: string, delayMs: number, answers: SendChan<string>) {
  const event = await select({
    ready: recv(after(delayMs)),
    done: recv(ctx.done()),
  });
  if (event.case === "ready") await answers.send(city);
  else console.log("cancelled");
}

main(async () => {
  const [ctx, cancel] = withCancel(background());
  const answers = chan<string>(3);
  const replicas = new WaitGroup();
  for (const [city, delayMs] of Object.entries(replicasMs)) {
    replicas.go(ask, ctx, city, delayMs, answers);
  }

  console.log("the first answer comes from", await answers.recv());
  cancel();
  await replicas.wait();
});
