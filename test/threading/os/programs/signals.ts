// Passes signals to other OS threads, in a program that loads nothing of the Go API.

import { once } from "node:events";
import { main } from "goroutine-kit/threading";
import { OsThread, ProcessPoolExecutor, portable, SharedQueue } from "goroutine-kit/threading/os";

type Reports = SharedQueue<unknown>;

const listen = portable(
  import.meta.url,
  async ({ signal }: { signal: AbortSignal }, out: Reports) => {
    const aborted = once(signal, "abort");
    await out.put(signal.aborted);
    await Promise.all([aborted, out.join()]);
    await out.put(signal.reason.code);
  },
);

const poll = portable(import.meta.url, (signals: SharedQueue<AbortSignal>, out: Reports) => {
  const signal = signals.getSync();
  out.putSync(signal.aborted);
  while (!signal.aborted);
  return [signal, signal.reason.code] as const;
});

main(async () => {
  const controller = new AbortController();
  const { signal } = controller;
  const [signals, listened, polled] = [
    new SharedQueue<AbortSignal>(),
    new SharedQueue(),
    new SharedQueue(),
  ];
  const pool = new ProcessPoolExecutor({ maxWorkers: 1 });
  new OsThread({ target: listen, args: [{ signal }, listened] }).start();
  const future = pool.submit(poll, signals, polled);
  await signals.put(signal);
  console.log(await listened.get(), await polled.get());
  controller.abort(Object.assign(new Error("enough"), { code: "E_ENOUGH" }));
  listened.taskDone();
  const [returned, code] = await future.result();
  console.log(await listened.get(), code, returned === signal);
  await signals.put(AbortSignal.abort({ code: "E_EARLY" }));
  console.log((await pool.submit(poll, signals, polled).result())[1]);
});
