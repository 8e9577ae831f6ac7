/** Go's time: sleeping, timers and tickers, on the clock of the runtime or of a simulation. */

export type { Duration, Time } from "../../runtime/time/temporal.ts";
export { afterFunc, type FuncTimer } from "./after-func.ts";
export { DurationError, IntervalError } from "./duration.ts";
export { now, since, until } from "./now.ts";
export { sleep } from "./sleep.ts";
export { newTicker, type Ticker, tick } from "./ticker.ts";
export { after, newTimer, type Timer } from "./timer.ts";

/** Types that these signatures mention. A project that emits declarations needs their names. */

export type { Cancel } from "../../runtime/waits/cancel.ts";
export type { ChannelIterator } from "../../runtime/waits/iterators.ts";
export type { Parked } from "../../runtime/waits/operation.ts";
export type { Received, RecvChan } from "../chan-types.ts";
export type { GoroutineBody } from "../go.ts";
