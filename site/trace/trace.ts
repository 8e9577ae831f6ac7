/**
 * A recorded trace of a cluster: the roles of its nodes, their messages, and external events.
 *
 * Invariant: times are milliseconds of one clock; the `roles` of a node do not overlap.
 */

/** A pre-candidate asks for votes before it increments its term (thesis 9.6). */
export type TraceRole = "follower" | "preCandidate" | "candidate" | "leader" | "down";

export interface RoleSpan {
  readonly node: number;
  readonly role: TraceRole;
  readonly term: number;
  readonly fromMs: number;
  readonly toMs: number;
}

export interface TraceMessage {
  readonly from: number;
  readonly to: number;
  readonly sentMs: number;
  /** Null if it did not arrive. */
  readonly arrivedMs: number | null;
  readonly kind: string;
}

export interface TraceMark {
  readonly node: number;
  readonly ms: number;
  readonly text: string;
}

export interface Trace {
  readonly title: string;
  readonly nodes: readonly number[];
  readonly fromMs: number;
  readonly toMs: number;
  readonly roles: readonly RoleSpan[];
  readonly messages: readonly TraceMessage[];
  readonly marks: readonly TraceMark[];
}

/** The longest pause that a drawing does not shorten. */
const QUIET_MS = 28;

/** Cuts off what happened before the trace's start or after its end. */
export function clipped(trace: Trace): Trace {
  const { fromMs, toMs } = trace;
  const inside = (ms: number) => ms >= fromMs && ms <= toMs;
  return {
    ...trace,
    roles: trace.roles
      .filter((span) => span.toMs > fromMs && span.fromMs < toMs)
      .map((span) => ({
        ...span,
        fromMs: Math.max(fromMs, span.fromMs),
        toMs: Math.min(toMs, span.toMs),
      })),
    messages: trace.messages.filter(
      ({ sentMs, arrivedMs }) => inside(sentMs) && (arrivedMs === null || inside(arrivedMs)),
    ),
    marks: trace.marks.filter(({ ms }) => inside(ms)),
  };
}

/** Maps each time to its position in a drawing with shortened pauses. */
export function withoutPauses(trace: Trace): (ms: number) => number {
  const moments = [
    trace.fromMs,
    trace.toMs,
    ...trace.roles.flatMap(({ fromMs, toMs }) => [fromMs, toMs]),
    ...trace.messages.flatMap(({ sentMs, arrivedMs }) =>
      arrivedMs === null ? [sentMs] : [sentMs, arrivedMs],
    ),
    ...trace.marks.map(({ ms }) => ms),
  ]
    .filter((ms) => ms >= trace.fromMs && ms <= trace.toMs)
    .sort((a, b) => a - b);
  const places: { readonly ms: number; readonly at: number }[] = [];
  for (const ms of moments) {
    const last = places.at(-1);
    const gap = last === undefined ? 0 : ms - last.ms;
    places.push({ ms, at: (last?.at ?? 0) + Math.min(gap, QUIET_MS) });
  }
  return (ms) => {
    const after = places.find((place) => place.ms >= ms) ?? places.at(-1);
    const before = places.findLast((place) => place.ms <= ms) ?? places[0];
    if (after === undefined || before === undefined) return 0;
    if (after.ms === before.ms) return before.at;
    return before.at + ((ms - before.ms) / (after.ms - before.ms)) * (after.at - before.at);
  };
}
