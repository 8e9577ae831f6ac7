// `map` returns the pages in order, and `batch` collects
// them. Leaving the loop early cancels the requests in
// progress through `ctx`.

import { type Context, main, sleep } from "goroutine-kit";
import { batch, map, RateLimiter, retry } from "goroutine-kit/pipeline";

const urls = Array.from({ length: 200 }, (_, n) => `/pages/${n + 1}`);
const store: string[] = [];

const limiter = new RateLimiter(1000, 1);
const retries = { attempts: 5, firstDelayMs: 20 };

async function crawl(url: string, ctx: Context) {
  await limiter.wait(1, ctx);
  return get(url, ctx);
}

main(async () => {
  const pages = map(urls, (url, ctx) => retry(() => crawl(url, ctx), retries, ctx), { limit: 8 });
  for await (const batched of batch(pages, 40)) {
    store.push(...batched);
    console.log(`${store.length} of ${urls.length}, last: ${batched.at(-1)}`);
  }
});

// The server: every seventh page fails the first time it is requested.
const busy = new Set(urls.filter((_, n) => n % 7 === 0));

async function get(url: string, ctx: Context) {
  await sleep(2, ctx);
  if (busy.delete(url)) throw new Error(`503 ${url}`);
  return `page at ${url}`;
}
