/** The parameter lists of a sweep on the command line: their units, their limits and their product. */

import { USUAL } from "../../measure/raft/rows.ts";
import type { Setting } from "../../measure/suite.ts";
import {
  AXES,
  type Axis,
  nameOf,
  productOf,
  valuesIn,
  valueText,
} from "../../measure/workbench/parameters.ts";
import { UsageError, type Values, wholeNumber } from "../command-line.ts";

export const SETTING_OPTIONS = {
  nodes: "string",
  clients: "string",
  bytes: "string",
  delay: "string",
  loss: "string",
  disk: "boolean",
} as const;

export const DEFAULTS: Setting = {
  nodes: USUAL.nodes,
  clients: USUAL.clients,
  bytes: USUAL.commandBytes,
  delayMs: 0,
  loss: 0,
  storage: "memory",
};

const MAX: Readonly<Record<Axis, number>> = {
  nodes: 101,
  clients: 10_000,
  bytes: 65_536,
  delayMs: 100,
  loss: 0.5,
};
/** A command starts with its client and its sequence number. */
const MIN_BYTES = 8;
const MAX_SETTINGS = 100;
/** A leader accepts 64 MiB of uncommitted commands, and retries can double those in flight. */
const MAX_IN_FLIGHT_MIB = 32;

const most = (axis: Axis): string => valueText(axis, MAX[axis]).replace(" ", "");

export const SETTING_HELP = `Parameters take comma-separated lists. Every combination is measured.
  --nodes LIST     cluster size, 1 to ${most("nodes")} (default ${DEFAULTS.nodes})
  --clients LIST   concurrent clients, 1 to ${most("clients")} (default ${DEFAULTS.clients})
  --bytes LIST     command size, ${MIN_BYTES} to ${most("bytes")}, such as 128,4kB (default ${DEFAULTS.bytes})
  --delay LIST     one-way message delay, 0 or 1ms to ${most("delayMs")} (default 0)
  --loss LIST      share of messages lost, 0 to ${most("loss")} (default 0)
  --disk           keep the logs on disk, within the working directory`;

/**
 * Returns every combination of the lists. A parameter without a list takes its values from `defaults`.
 *
 * @throws {UsageError} if a value is malformed, ambiguous or beyond its limit.
 */
export function readSettings(
  values: Values<typeof SETTING_OPTIONS>,
  defaults: readonly Setting[] = [DEFAULTS],
): readonly Setting[] {
  const listOf = (axis: Axis): readonly number[] => {
    const list = values[nameOf(axis)];
    return list === undefined ? valuesIn(defaults, axis) : readList(axis, list);
  };
  const count = AXES.reduce((product, axis) => product * new Set(listOf(axis)).size, 1);
  if (count > MAX_SETTINGS)
    throw new UsageError(`the lists give ${count} combinations; the limit is ${MAX_SETTINGS}`);
  const settings = productOf(listOf, values.disk ? "disk" : (defaults[0]?.storage ?? "memory"));
  for (const { clients, bytes } of settings) {
    const mib = (clients * bytes) / 2 ** 20;
    if (mib > MAX_IN_FLIGHT_MIB)
      throw new UsageError(
        `--clients ${clients} with --bytes ${bytes} puts ${Math.ceil(mib)} MiB in flight; the limit is ${MAX_IN_FLIGHT_MIB} MiB`,
      );
  }
  return settings;
}

function readList(axis: Axis, list: string): readonly number[] {
  const option = `--${nameOf(axis)}`;
  if (/\d,0\d/.test(list))
    throw new UsageError(
      `${option} is ${JSON.stringify(list)}, which is ambiguous; commas separate values, so write numbers as 1000 or 0.05`,
    );
  return list.split(",").map((text) => {
    if (axis === "nodes" || axis === "clients") return wholeNumber(option, text, 1, MAX[axis]);
    const { units, accepts, expected, readings } = QUANTITIES[axis];
    const [, number = "", unit = "?"] = /^(\d+\.?\d*|\.\d+)\s*(\S*)$/.exec(text.trim()) ?? [];
    const factor = unit === "" && Number(number) === 0 ? 1 : units.get(unit.toLowerCase());
    const value = Number((Number(number) * (factor ?? Number.NaN)).toPrecision(12));
    if (value <= MAX[axis] && accepts(value)) return value;
    const meant = factor === undefined && readings(Number(number), unit.toLowerCase());
    const ambiguity = meant ? `, which is ambiguous (${meant}?)` : "";
    throw new UsageError(
      `${option} is ${JSON.stringify(text)}${ambiguity}; it must be ${expected}`,
    );
  });
}

interface Quantity {
  /** The factor of each unit, in lower case. Zero needs no unit. */
  readonly units: ReadonlyMap<string, number>;
  /** The condition on a value besides its maximum. */
  readonly accepts: (value: number) => boolean;
  readonly expected: string;
  /** Returns what a number with a missing or partial unit might mean. */
  readonly readings: (number: number, unit: string) => string | false;
}

const QUANTITIES: Readonly<Record<"bytes" | "delayMs" | "loss", Quantity>> = {
  bytes: {
    units: new Map(Object.entries({ "": 1, b: 1, kb: 1e3, kib: 2 ** 10, mb: 1e6, mib: 2 ** 20 })),
    accepts: (bytes) => Number.isInteger(bytes) && bytes >= MIN_BYTES,
    expected: `a whole number of bytes from ${MIN_BYTES} to ${most("bytes")}, such as 128, 4kB or 4KiB`,
    readings: (number, unit) => unit === "k" && `${number}kB or ${number}KiB`,
  },
  delayMs: {
    units: new Map(Object.entries({ us: 1e-3, µs: 1e-3, ms: 1, s: 1e3 })),
    accepts: (ms) => ms === 0 || ms >= 1,
    expected: `0, or a duration from 1ms (the timer resolution) to ${most("delayMs")}`,
    readings: (number, unit) => unit === "" && `${number}ms or ${number}s`,
  },
  loss: {
    units: new Map([["%", 0.01]]),
    accepts: () => true,
    expected: `a percentage from 0 to ${most("loss")}, with its % sign`,
    readings: (number, unit) =>
      unit === "" && number <= 1 && `${number}% or ${valueText("loss", number)}`,
  },
};
