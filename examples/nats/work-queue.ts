// Processes the "jobs" queue until you press Ctrl-C.

import { connect } from "@nats-io/transport-node";
import { type Chan, chan, main, recv, select } from "goroutine-kit";
import { type Delivery, NatsQueue } from "goroutine-kit/nats";

interface Job {
  readonly url: string;
}

function handle(job: Delivery<Job>) {
  console.log(job.value.url);
  job.ack(); // without this, the job would go back into the queue
}

main(async () => {
  const servers = process.env.NATS_URL ?? "127.0.0.1:4222";
  const connection = await connect({ servers, maxReconnectAttempts: -1 });
  const queue = await NatsQueue.open<Job>(connection, "jobs");

  const stop: Chan<void> = chan(1);
  process.on("SIGINT", () => stop.trySend());
  {
    await using worker = await queue.receiver({ window: 16 });
    for (;;) {
      const event = await select({ job: recv(worker.channel), stop: recv(stop) });
      if (event.case !== "job" || !event.ok) break;
      using job = event.value;
      handle(job);
    }
  }
  await connection.close();
});
