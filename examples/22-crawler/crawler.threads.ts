// The pool never has more threads than its limit, and its
// `map` returns the pages in order. The thread that holds
// the limiter's lock sleeps until the next request may be
// sent.

import { Lock, main, monotonic, sleep, ThreadPoolExecutor } from "goroutine-kit/threading";

const urls = Array.from({ length: 200 }, (_, n) => `/pages/${n + 1}`);
const store: string[] = [];

class Limiter {
  readonly #lock = new Lock();
  #nextMs = monotonic();

  async wait() {
    using _release = await this.#lock.acquire();
    await sleep(Math.max(0, this.#nextMs - monotonic()));
    this.#nextMs = monotonic() + 1;
  }
}

const limiter = new Limiter();

async function crawl(url: string) {
  for (let attempt = 1; ; attempt++) {
    await limiter.wait();
    try {
      return await get(url);
    } catch (error) {
      if (attempt === 5) throw error;
      await sleep(Math.random() * 10 * 2 ** attempt);
    }
  }
}

main(async () => {
  await using pool = new ThreadPoolExecutor({ maxWorkers: 8 });
  let pages: string[] = [];
  for await (const page of pool.map(crawl, urls)) {
    pages.push(page);
    if (pages.length < 40 && store.length + pages.length < urls.length) continue;
    store.push(...pages);
    console.log(`${store.length} of ${urls.length}, last: ${pages.at(-1)}`);
    pages = [];
  }
});

// The server: every seventh page fails the first time it is requested.
const busy = new Set(urls.filter((_, n) => n % 7 === 0));

async function get(url: string) {
  await sleep(2);
  if (busy.delete(url)) throw new Error(`503 ${url}`);
  return `page at ${url}`;
}
