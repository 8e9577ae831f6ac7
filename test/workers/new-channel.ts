// Shared channels in the memory of a given agent, for tests that play several threads on one.

import { type Agent, makeChannel, SharedChannel } from "../../src/workers/index.ts";

export function newChannel<T>(agent: Agent, capacity: number): SharedChannel<T> {
  const address = makeChannel(agent, capacity);
  return agent.handles.hold(new SharedChannel<T>(agent, address), address);
}
