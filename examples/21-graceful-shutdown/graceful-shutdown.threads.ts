// Once an executor is shut down, it refuses new calls and
// finishes those it has. A second call of `shutdown`
// waits for them.

import { Event, main, RuntimeError, ThreadPoolExecutor } from "goroutine-kit/threading";

class Server {
  readonly stopping = new Event();
  finished = 0;
  readonly #pool = new ThreadPoolExecutor({ maxWorkers: 4 });

  submit(n: number) {
    try {
      this.#pool.submit(() => this.#handle());
      console.log(`request ${n} accepted`);
    } catch (error) {
      if (!(error instanceof RuntimeError)) throw error;
      console.log(`request ${n} refused`);
    }
  }

  async #handle() {
    await this.stopping.wait();
    this.finished++;
  }

  async close() {
    await this.#pool.shutdown({ wait: false });
  }

  async join() {
    await this.#pool.shutdown();
  }
}

main(async () => {
  const server = new Server();
  process.once("SIGTERM", () => server.stopping.set());

  for (let n = 1; n <= 3; n++) server.submit(n);

  // Stands in for the signal that `kill` sends.
  process.emit("SIGTERM");
  await server.stopping.wait();
  await server.close();
  console.log("shutting down");
  server.submit(4);
  await server.join();
  console.log(`${server.finished} requests finished`);
});
