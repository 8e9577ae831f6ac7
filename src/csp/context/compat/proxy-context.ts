/**
 * Lets a context of this version be the child of one from before 0.3, when a program has loaded both versions.
 *
 * The old context cannot end children that it does not understand. A proxy therefore follows it, and the children hang below
 * the proxy. cross-version-adapter.ts covers the opposite case, an old child of a new parent.
 */

import { CancelContext, causeOf } from "../cancel-context.ts";
import type { Context } from "../context.ts";
import { Canceled } from "../errors.ts";

/** A context from before 0.3. */
export interface OldReleaseContext extends Context {
  atEnd(step: () => void): void;
  hold(): void;
  release(): void;
}

/** Stands between a context from before 0.3 and its children of this version, which that context cannot end itself. */
class ProxyContext extends CancelContext {
  readonly #old: OldReleaseContext;

  constructor(old: OldReleaseContext) {
    super(old);
    this.#old = old;
    // A listener on its signal would keep the old context alive for good. With `atEnd`, listeners below this context
    // run while the old tree is still ending.
    old.atEnd(() => this.cancelTree(old.err() ?? Canceled, causeOf(old)));
  }

  /** Passes the holds of its children on. It has no parents of this version to pass them to. */
  override get childRef(): CancelContext["childRef"] {
    const holds = {
      hold: () => {
        this.#old.hold();
        return false;
      },
      release: () => {
        this.#old.release();
        return false;
      },
    };
    // Only `holdAlive` and `releaseHold` read it.
    return holds as unknown as CancelContext["childRef"];
  }
}

const proxies = new WeakMap<OldReleaseContext, ProxyContext>();

/** Returns the one proxy of `old`. */
export function proxyOf(old: OldReleaseContext): ProxyContext {
  const proxy = proxies.get(old) ?? new ProxyContext(old);
  proxies.set(old, proxy);
  return proxy;
}
