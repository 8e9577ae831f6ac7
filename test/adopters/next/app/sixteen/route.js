// A route that computes on a worker thread.

import { square } from "../../lib/threads";

export const dynamic = "force-dynamic";

export async function GET() {
  return new Response(await square(4).catch(String));
}
