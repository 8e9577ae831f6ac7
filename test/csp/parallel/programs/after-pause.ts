// Gives other threads work in every way, each time after a pause in which the deadlock detector begins to probe.

import { setTimeout as delay } from "node:timers/promises";
import { background, type Context, main, type RecvChan, withCancel } from "goroutine-kit";
import {
  parallel,
  recycleWorkers,
  SharedMutex,
  sharedChan,
  shutdown,
} from "goroutine-kit/parallel";
import { OsThread, ProcessPoolExecutor, portable } from "goroutine-kit/threading/os";

const work = portable(import.meta.url, () => delay(30));
const call = parallel(import.meta.url, () => work());
const afterValue = parallel(import.meta.url, (from: RecvChan<number>) => from.recv().then(work));
const afterLock = parallel(import.meta.url, (mutex: SharedMutex) => mutex.lock().then(work));
const afterCancel = parallel(import.meta.url, (ctx: Context) => ctx.done().recv().then(work));
const holds = parallel(import.meta.url, (mutex: SharedMutex) => {
  mutex.lockSync();
  sharedChan().recvSync();
});
const stream = parallel(import.meta.url, async function* () {
  for (let n = 0; n < 3; n++) yield await work();
});

main(async () => {
  const emptied: string[] = [];
  const afterPause = async (name: string, act: () => unknown, pending?: Promise<unknown>) => {
    const note = () => emptied.push(name);
    await delay(450);
    process.on("beforeExit", note);
    await Promise.all([act(), pending]);
    process.off("beforeExit", note);
  };
  const [values, mutex, held] = [sharedChan<number>(), new SharedMutex(), new SharedMutex()];
  const [ctx, cancel] = withCancel(background());
  const [stop, generator] = [new AbortController(), stream()];
  const executor = new ProcessPoolExecutor({ maxWorkers: 1 });
  const thread = new OsThread({ target: work });
  await Promise.all([generator.next(), mutex.lock(), executor.submit(work).result()]);

  await afterPause("a call", call);
  await afterPause("a generator", () => generator.next());
  await generator.return(undefined);
  await afterPause("a send", () => values.trySend(1) || values.send(1), afterValue(values));
  await afterPause("an unlock", () => mutex.unlock(), afterLock(mutex));
  await afterPause("a cancellation", cancel, afterCancel(ctx));
  await afterPause("a new worker", () => call.until(stop.signal));
  await afterPause(
    "a termination",
    () => stop.abort(),
    holds.until(stop.signal, held).catch(() => held.repair()),
  );
  await afterPause("an executor", () => executor.submit(work).result());
  await afterPause("a thread", () => {
    thread.start();
    return thread.join();
  });
  await afterPause("a warm-up", () => call.warmUp());
  await afterPause("a recycling", () => recycleWorkers());
  await afterPause("a shutdown", shutdown);
  console.log(`the loop ran empty during: [${emptied.join(", ")}]`);
  await afterPause("a deadlock", () => afterValue(values));
});
