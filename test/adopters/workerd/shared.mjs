// Objects that several requests share. Each request runs one job, with a deadline as the manual advises.

import {
  after,
  background,
  chan,
  Mutex,
  Once,
  Semaphore,
  singleflight,
  sleep,
  withLock,
  withTimeout,
} from "goroutine-kit";
import { RateLimiter } from "goroutine-kit/pipeline";

const [limiter, paused, mutex, semaphore] = [
  new RateLimiter(20, 1),
  new RateLimiter(0, 1),
  new Mutex(),
  new Semaphore(2),
];
const [once, flights, channel] = [new Once(), new singleflight.Group(), chan()];
let due;

/** A job gets a context, its request's number from 0 to 5, and the request's `waitUntil`. Request 0 comes first. */
export const JOBS = {
  limiter: (ctx) => limiter.wait(1, ctx),
  async pausedLimiter(ctx, n) {
    if (n > 0) return paused.wait(1, ctx);
    await sleep(300);
    paused.perSecond = 20;
  },
  mutex: (ctx) => withLock(mutex, () => sleep(20), ctx),
  mutexWithSignal: () => withLock(mutex, () => sleep(20), AbortSignal.timeout(10_000)),
  limiterWithSignal: () => limiter.wait(1, AbortSignal.timeout(10_000)),
  semaphore: (ctx) => withLock(semaphore, () => sleep(20), ctx),
  channel: (ctx, n) => (n % 2 === 0 ? channel.send(n, ctx) : channel.recv(ctx)),
  once: (ctx) => once.do(() => sleep(100), ctx),
  // In these two, the first request leaves before the work that it has begun is done.
  async after(ctx, n) {
    due ??= after(600);
    if (n === 0) await due.recv(AbortSignal.timeout(300)).catch(() => {});
    if (n === 1) await due.recv(ctx);
  },
  async singleflight(ctx, n, waitUntil) {
    const flight = flights.do("key", () => sleep(600), ctx);
    if (n > 0) return flight;
    waitUntil(flights.do("key", () => {}));
    flight.catch(() => {});
    await sleep(300);
  },
};

export async function runJob(name, n, waitUntil) {
  const [ctx, cancel] = withTimeout(background(), 10_000);
  try {
    await JOBS[name](ctx, n, waitUntil);
    return "ok";
  } catch (error) {
    return String(error);
  } finally {
    cancel();
  }
}
