/**
 * Sites: the files and lines of the program at which something happened, as the explanation of a
 * failure names them.
 */

import { withLongStacks } from "../../runtime/diagnostics/wait-stacks.ts";
import { endingOf, someCause } from "../../runtime/errors/cancel-errors.ts";
import { Fifo } from "../../runtime/fifo.ts";
import { isVirtualFrame, packageFolder } from "../../runtime/goroutines/start-stacks.ts";
import { attempt } from "../../runtime/platform/host.ts";
import { cancellations } from "../../runtime/scheduler/observer.ts";
import type { VirtualPlatform } from "../platform/virtual-platform.ts";

// Enough to get past the frames of this package and of a library.
const FRAMES = 40;
/** Enough for a helper around `setTimeout`, a fake that uses it, the code under test, and its caller. */
const MOST_SITES = 4;
const SITE = /^(?: +at (?:async )?(?:[^(\\/]* \()?|[^@\s]*@)(.+:\d+):\d+\)?$/;

/** The folder of this package in stacks; null in a bundle, where its frames cannot be told from the program's. */
let folder: string | null | undefined;

/** An error formats its stack only when that is read, so it is the cheap way to keep one. */
function here(): Error | undefined {
  return withLongStacks(() => new Error(), FRAMES);
}

/** Returns the file and line of the caller: in the user's own code if possible, else in a library. */
export function siteOfCaller(): string | undefined {
  return siteOf(here());
}

function siteOf(error: Error | undefined): string | undefined {
  folder ??= withLongStacks(packageFolder);
  if (!folder) return undefined;
  const ours = folder;
  const sites = (attempt(() => error?.stack?.split("\n")) ?? [])
    .filter((frame) => !frame.includes(ours) && !isVirtualFrame(frame))
    .flatMap((frame) => SITE.exec(frame)?.[1] ?? [])
    .filter((site) => !/^(node|ext|native):/.test(site));
  const own = [...new Set(sites.filter((each) => !each.includes("node_modules")))];
  // The line of a helper, such as one that wraps setTimeout, says little by itself.
  return own.length === 0 ? sites[0] : own.slice(0, MOST_SITES).map(shortened).join(" from ");
}

/** Leaves out the file of a site if that is the same as before. */
function shortened(site: string, i: number, sites: readonly string[]): string {
  const file = site.slice(0, site.lastIndexOf(":") + 1);
  return sites[i - 1]?.startsWith(file) ? `line ${site.slice(file.length)}` : site;
}

const KEPT_CANCELLATIONS = 2000;
const SHOWN_CANCELLATIONS = 8;

/** Reports whether `error` is or wraps the error of a context, a signal or a future that the program has cancelled. */
export function hasCancellation(error: unknown): boolean {
  const isOfFuture = (part: unknown) => attempt(() => (part as Error).name) === "CancelledError";
  return someCause(error, (part) => endingOf(part) === "cancel" || isOfFuture(part));
}

/** The sites of a run's latest cancellations. All contexts share one `Canceled`, so that error cannot tell. */
export class CancelSites {
  readonly #errors = new Fifo<Error | undefined>();

  /** Begins to record. Returns a function that stops it. */
  record(platform: VirtualPlatform): () => void {
    cancellations.watch = platform.cancelled = () => {
      this.#errors.push(here());
      if (this.#errors.length > KEPT_CANCELLATIONS) this.#errors.shift();
    };
    return () => {
      cancellations.watch = null;
    };
  }

  /** Takes the sites so far. Returns a line for each, after a line break, if `failure` is due to a cancellation. */
  takeLinesFor(failure: unknown): string {
    if (!hasCancellation(failure)) return "";
    const sites = this.#errors.takeAll().flatMap((error) => siteOf(error) ?? []);
    const latest = [...new Set(sites.reverse())].slice(0, SHOWN_CANCELLATIONS);
    return latest
      .map((site) => `\n  cancelled at ${site}`)
      .reverse()
      .join("");
  }
}
