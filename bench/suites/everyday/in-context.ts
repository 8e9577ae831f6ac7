/** A context for each call, as a server has for each request. */

import { background, type Context, withCancel } from "goroutine-kit";

export async function inContext<T>(call: (ctx: Context) => Promise<T>): Promise<T> {
  const [ctx, cancel] = withCancel(background());
  try {
    return await call(ctx);
  } finally {
    cancel();
  }
}
