// `wait` returns as soon as one call has failed; the
// event then stops the others.

import { Event, FIRST_EXCEPTION, main, ThreadPoolExecutor, wait } from "goroutine-kit/threading";

async function load(cancelled: Event, page: string) {
  if (page === "c") throw new Error(`no page ${page}`);
  // The other servers never answer.
  await cancelled.wait();
  console.log("cancelled");
}

async function loadAll(pages: readonly string[]) {
  const cancelled = new Event();
  await using pool = new ThreadPoolExecutor();
  const loads = pages.map((page) => pool.submit(load, cancelled, page));
  const { done } = await wait(loads, { returnWhen: FIRST_EXCEPTION });
  cancelled.set();
  for (const future of done) await future.result();
}

main(async () => {
  try {
    await loadAll(["a", "b", "c"]);
  } catch (error) {
    console.log("failed:", (error as Error).message);
  }
});
