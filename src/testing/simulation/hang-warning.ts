/**
 * The warning about a run that only intervals keep going. Such a run has probably hung, but it may
 * also be counting down a long time. So it goes on until `maxSteps`, which takes longer than a test
 * runner waits.
 */

import { dump } from "../../runtime/diagnostics/report.ts";
import { type Origin, replay } from "../errors/origin.ts";
import type { Options } from "../options.ts";
import type { EventLoop } from "../platform/event-loop.ts";

/** The number of times that intervals fire with no other timer to wait for, after which a hang is likely. */
const IDLE_FIRINGS = 250_000;

/** Returns the warning if it is due now, and otherwise null. */
export function takeHangWarning(loop: EventLoop, options: Options, origin: Origin): string | null {
  if (!options.hangWarning.isDue || loop.countIdleFirings() <= IDLE_FIRINGS) return null;
  options.hangWarning.isDue = false;
  return `simulate: the program may hang: setInterval has fired ${IDLE_FIRINGS} times with no other timer to wait for. The run goes on for up to ${options.maxSteps} steps. The option maxSteps or maxTimeMs turns this warning off.\n\n${dump()}\n(${replay(origin)})`;
}
