/** The rows of the README's comparison with other libraries, which `npm run bench -- libraries` measures. */

import type { Line } from "./tables.ts";

/** Each has the name of its rival, and a title for a narrow terminal. */
// biome-ignore format: one row on each line
export const LIBRARIES: readonly (readonly [rival: string, short: string, ...Line])[] = [
  ["ts-chan in unsafe mode", "Round trip", "Round trip", "channels/ping-pong", "ours-async", "ts-chan-unsafe"],
  ["ts-chan in unsafe mode", "Select", "Select over 2 channels", "channels/select-2", "ours-async", "ts-chan-unsafe"],
  ["p-limit", "Limited call", "Call under a concurrency limit", "everyday/limit", "ours", "p-limit"],
  ["p-map", "Map of 4 items", "Map of 4 items", "everyday/map-small", "ours", "p-map"],
  ["piscina", "Transfer, 1 MB", "Transfer of 1 MB to a worker and back", "everyday/echo-transfer", "ours-worker", "piscina-worker"],
  ["ts-chan", "Gzipped bundle", "Gzipped bundle with select", "weight/bundle-select", "goroutine-kit", "ts-chan"],
];
