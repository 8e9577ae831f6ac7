/**
 * Adds Node's TextEncoder and TextDecoder to the global object if they are missing there, as in Jest's jsdom. They must
 * be global, since the MessagePack and NATS libraries use them while they are imported. So an entry point that needs
 * those libraries imports this module first.
 */

import { textCodecs } from "./host.ts";

for (const name of ["TextEncoder", "TextDecoder"] as const) {
  if (globalThis[name] !== undefined) continue;
  const value = textCodecs()?.[name];
  if (value !== undefined) Reflect.set(globalThis, name, value);
}
