/** What `console.log` prints for a context. Unlike `toString`, it leaves out the values, which may be secret. */

export function contextLine(ctx: {
  err(): Error | undefined;
  deadline(): number | undefined;
}): string {
  return `Context { err: ${ctx.err()?.name}, deadline: ${ctx.deadline()} }`;
}
