/** The options of the log on disk. */

import {
  hasMethod,
  requireCallbacks,
  requireOptions,
  warnOfTypes,
} from "../../runtime/errors/argument-kinds.ts";
import { requireInteger } from "../../runtime/errors/arguments.ts";
import { warnOfArgument } from "../../runtime/errors/options.ts";
import { type Duration, type InMs, optionsInMs } from "../../runtime/time/temporal.ts";
import { type NodeId, OptionError, withDefaults } from "../rules/index.ts";
import type { TornTail } from "./recovery.ts";

/** Options of the log on disk. */
export interface DiskOptions {
  /**
   * The id of the node. A directory that belongs to another one is rejected. Default: that of the
   * node which loads it.
   */
  readonly node?: NodeId | undefined;
  /**
   * The founders of the cluster: its initial voters; empty on a node that joins an existing
   * cluster. They must be the same at each start until there is a snapshot or a change of members.
   * After that, the node warns if they are neither the founders nor its current voters. Default:
   * the voters of the node's `bootstrap`.
   */
  readonly founders?: readonly NodeId[] | undefined;
  /** The size at which a new segment is started, in bytes. Default: 64 MiB; at most 1 GiB. */
  readonly segmentBytes?: number | undefined;
  /**
   * The maximum size of what is written at once, in bytes. Larger writes are divided; a single entry must fit.
   * Default: 64 MiB; at most 1 GiB.
   */
  readonly maxWriteBytes?: number | undefined;
  /**
   * The idle time after which the log is sealed, in milliseconds. Default: 1,000. Sealing appends an empty record. If
   * the last write of a sealed log is corrupted, that is reported as damage. In an unsealed log it cannot be told from
   * a write that was torn by a crash.
   */
  readonly sealAfterMs?: Duration | undefined;
  /** Called after each sync with its duration in milliseconds. */
  readonly onSync?: ((tookMs: number) => void) | undefined;
  /** Called by `load` if the end of the log looked like a write torn by a crash, and was removed. */
  readonly onTornTail?: ((tail: TornTail) => void) | undefined;
}

const defaults = { segmentBytes: 64 << 20, maxWriteBytes: 64 << 20, sealAfterMs: 1_000 };
/** The upper limit of each option. A segment is read as a whole, and the length of a frame has 32 bits. */
const MOST_BYTES = 1 << 30;

const knownOptions = {
  node: true,
  founders: true,
  onSync: true,
  onTornTail: true,
  ...defaults,
} satisfies Record<keyof DiskOptions, unknown>;

export type CheckedDiskOptions = InMs<DiskOptions> & typeof defaults;

/**
 * Returns the options with defaults filled in.
 *
 * @throws {OptionError} if an option is out of range.
 */
export function checkDiskOptions(options: DiskOptions): CheckedDiskOptions {
  requireOptions("DiskStorage", options, knownOptions);
  const checked: CheckedDiskOptions = withDefaults(defaults, optionsInMs("DiskStorage", options));
  for (const name of Object.keys(defaults) as (keyof typeof defaults)[])
    requireInteger(`DiskStorage: ${name}`, checked[name], 1, MOST_BYTES, OptionError);
  const { node, founders, onSync, onTornTail } = checked;
  warnOfTypes("DiskStorage", "number", { node });
  requireCallbacks("DiskStorage: ", { onSync, onTornTail });
  if (!hasMethod(founders ?? [], Symbol.iterator))
    warnOfArgument("DiskStorage: founders", "an array of node ids", founders);
  return checked;
}
