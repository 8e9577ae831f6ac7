/** A context that could be cancelled, as a request has one. */

import { background, type Context, withCancel } from "goroutine-kit";

export function withContext(program: (ctx: Context) => Promise<number>): Promise<number> {
  const [ctx, cancel] = withCancel(background());
  return program(ctx).finally(cancel);
}
