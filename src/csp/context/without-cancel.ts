/**
 * The context of `withoutCancel`. It has its own file because bundlers keep an unused class that
 * has a computed key.
 */

import { type CancelSignal, ownCancelSignal } from "../../runtime/waits/cancel.ts";
import type { RecvChan } from "../chan-types.ts";
import {
  DerivedContext,
  NEVER,
  nearestCancellableKey,
  neverAborted,
  neverSignal,
} from "./context.ts";

/** A context with the values of its parent and nothing else: no deadline, no end, no cause. */
export class WithoutCancel extends DerivedContext {
  override deadline(): undefined {
    return undefined;
  }

  override done(): RecvChan<never> {
    return NEVER;
  }

  override err(): undefined {
    return undefined;
  }

  override get signal(): AbortSignal {
    return neverAborted();
  }

  override get [ownCancelSignal](): CancelSignal {
    return neverSignal;
  }

  override get endsWithParent(): boolean {
    return false;
  }

  protected override get hasOwnDeadline(): boolean {
    return true;
  }

  // It has no CancelContext: those above it do not end it.
  protected override hasOwnValue(key: unknown): boolean {
    return key === nearestCancellableKey;
  }

  protected override kindName(): string {
    return "WithoutCancel";
  }
}
