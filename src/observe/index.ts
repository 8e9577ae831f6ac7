/** Observes goroutines: events, profiles, leaks and the flight recorder. */

export { goroutineLeaks } from "../runtime/goroutines/live.ts";
export { NoFilesError } from "../runtime/platform/output.ts";
export {
  type GoroutineInfo,
  type GoroutineLeak,
  type Observer,
  observe,
  type Passage,
  type WaitInfo,
} from "../runtime/scheduler/observer.ts";
export type { WaitedOn } from "../runtime/scheduler/waiter.ts";
export {
  EventLimitError,
  FlightRecorder,
  type FlightRecorderOptions,
  flightRecorder,
} from "./flight-recorder.ts";
export {
  type GoroutineProfile,
  type GoroutineTotals,
  goroutineProfile,
  profileText,
  type WaitTotals,
} from "./profile.ts";
export { warnOfLeaks } from "./warn-of-leaks.ts";
