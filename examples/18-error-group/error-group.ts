// The first error cancels the group's context, and `wait`
// throws that error.

import { background, type Context, errgroup, main } from "goroutine-kit";

async function load(ctx: Context, page: string) {
  if (page === "c") throw new Error(`no page ${page}`);
  // The other servers never answer.
  await ctx.done().recv();
  console.log("cancelled");
  throw ctx.err() as Error;
}

main(async () => {
  const [group, ctx] = errgroup.withContext(background());
  for (const page of ["a", "b", "c"]) await group.go(() => load(ctx, page));
  try {
    await group.wait();
  } catch (error) {
    console.log("failed:", (error as Error).message);
  }
});
