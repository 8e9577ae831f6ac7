// The signal cancels a context. The select in `serve`
// notices this and closes `closed`, which tells all
// callers of `submit`.

import {
  background,
  type Context,
  chan,
  go,
  main,
  recv,
  select,
  send,
  WaitGroup,
  withCancel,
} from "goroutine-kit";

class Server {
  readonly closed = chan<never>();
  readonly atWork = new WaitGroup();
  finished = 0;
  readonly #requests = chan<number>();

  async serve(ctx: Context) {
    for (;;) {
      const event = await select({ request: recv(this.#requests), stop: recv(ctx.done()) });
      if (event.case === "stop") return this.closed.close();
      this.atWork.go(async () => {
        await ctx.done().recv();
        this.finished++;
      });
    }
  }

  async submit(n: number) {
    const event = await select({ accepted: send(this.#requests, n), refused: recv(this.closed) });
    console.log(`request ${n} ${event.case}`);
  }
}

main(async () => {
  const [ctx, stop] = withCancel(background());
  process.once("SIGTERM", stop);

  const server = new Server();
  go(() => server.serve(ctx));
  for (let n = 1; n <= 3; n++) await server.submit(n);

  // Stands in for the signal that `kill` sends.
  process.emit("SIGTERM");
  await server.closed.recv();
  console.log("shutting down");
  await server.submit(4);
  await server.atWork.wait();
  console.log(`${server.finished} requests finished`);
});
