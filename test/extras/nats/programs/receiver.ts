// The receiver of the soak test. It prints each value of the queue "soak" before it acknowledges the value, because
// it may be killed at any time.

import { NatsQueue } from "../../../../src/extras/nats/index.ts";
import { connectTo } from "../server.ts";

// The standard input ends with the parent process.
process.stdin.resume().on("end", () => process.exit());

const ports = process.argv.slice(2).map(Number);
const queue = await NatsQueue.open<number>(await connectTo(ports), "soak");
await using receiver = await queue.receiver({ window: 32 });
for await (const job of receiver.channel) {
  await new Promise((written) => process.stdout.write(`${job.value}\n`, written));
  job.ack();
}
