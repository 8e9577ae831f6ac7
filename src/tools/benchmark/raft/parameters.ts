/** The parameters of a Raft cluster, and the measurement that a setting of them asks for. */

import { withUnits } from "../../units.ts";
import { choice, count, duration, type Parameter, parameter } from "../parameters.ts";
import type { Setting, Value } from "../row.ts";
import { type ClusterConfig, USUAL } from "./rows.ts";

export const percent = (share: Value): string =>
  `${Number((100 * Number(share)).toPrecision(12))}%`;

function sizeText(value: Value): string {
  const bytes = Number(value);
  if (bytes % 1_024 === 0) return `${bytes / 1_024} KiB`;
  return bytes % 1_000 === 0 ? `${bytes / 1_000} kB` : `${bytes} B`;
}

export const RATE: Parameter = parameter({
  option: "rate",
  label: "offered rate",
  help: "open-loop load in commands per second, such as 1000,50k",
  expected: "an integer from 10 to 100000000 (commands per second), such as 1000 or 50k",
  read: withUnits(
    { "": 1, "/s": 1, k: 1e3, "k/s": 1e3, m: 1e6, "m/s": 1e6 },
    (rate) => Number.isInteger(rate) && rate >= 10 && rate <= 1e8,
  ),
  text: (rate) => `${rate.toLocaleString("en-US")}/s`,
  phrase: (rate) => `${RATE.text(rate)} offered`,
});

export const RAFT_PARAMETERS: readonly Parameter[] = [
  count({ option: "nodes", help: "cluster size", least: 1, most: 101, default: USUAL.nodes }),
  count({
    option: "clients",
    help: "concurrent clients",
    least: 1,
    most: 10_000,
    default: USUAL.clients,
  }),
  parameter({
    option: "bytes",
    label: "command size",
    help: "command size, 8 to 64KiB, such as 128,4kB",
    default: USUAL.commandBytes,
    expected: "a size from 8 bytes to 64KiB, such as 128, 4kB or 4KiB",
    // A command starts with its client and its sequence number.
    read: withUnits(
      { "": 1, b: 1, kb: 1e3, kib: 2 ** 10, mb: 1e6, mib: 2 ** 20 },
      (bytes) => Number.isInteger(bytes) && bytes >= 8 && bytes <= 2 ** 16,
    ),
    readings: (text) =>
      /^[\d.]+\s*k$/i.test(text) && `${Number.parseFloat(text)}kB or ${Number.parseFloat(text)}KiB`,
    text: sizeText,
    phrase: (bytes) => `${sizeText(bytes)} commands`,
  }),
  duration({
    option: "delay",
    help: "one-way message delay",
    least: 1,
    most: 100,
    default: 0,
    expected: "0, or a duration from 1ms (the timer resolution) to 100ms",
  }),
  parameter({
    option: "loss",
    help: "share of messages lost, 0 to 50%",
    default: 0,
    expected: "a percentage from 0 to 50%, with its % sign",
    read: withUnits({ "%": 0.01 }, (share) => share <= 0.5),
    readings: (text) => Number(text) > 0 && Number(text) <= 1 && `${text}% or ${percent(text)}`,
    text: percent,
  }),
  choice({
    option: "disk",
    key: "storage",
    help: "keep the logs on disk, within the working directory",
    choices: ["memory", "disk"],
    default: "memory",
    switchesTo: "disk",
    phrase: (storage) => (storage === "disk" ? "logs on disk" : "logs in memory"),
  }),
  duration({
    option: "election",
    label: "election timeout",
    key: "electionTimeoutMs",
    help: "shortest election timeout",
    least: 10,
    most: 5_000,
    phrase: (ms) => `${ms} ms election timeout`,
  }),
  choice({
    option: "batching",
    help: "on or off",
    choices: ["on", "off"],
    default: USUAL.batching,
  }),
  RATE,
];

/**
 * Converts a setting to a cluster's configuration. Each parameter sets the field that its key names, and round.ts
 * passes that field to the measured process as a flag.
 */
export function configOf({
  bytes = USUAL.commandBytes,
  loss = 0,
  on = "loop",
  ...rest
}: Setting = {}): ClusterConfig {
  const config = { ...USUAL, ...rest, commandBytes: Number(bytes) };
  // A short timeout causes elections under load, which are then a result and not a disturbance.
  const hasFaults =
    config.delayMs > 0 || loss !== 0 || (config.electionTimeoutMs !== undefined && on === "loop");
  return hasFaults ? { ...config, loss: Number(loss) } : config;
}

/** A leader accepts 64 MiB of uncommitted commands, and retries can double those in flight. */
const MAX_IN_FLIGHT_MIB = 32;

/** Returns the reason why the values of a setting cannot be combined. */
export function conflictIn(setting: Setting | undefined): string | undefined {
  const { clients, commandBytes, delayMs, electionTimeoutMs } = configOf(setting);
  if (electionTimeoutMs !== undefined && electionTimeoutMs < 4 * delayMs)
    return `--election ${electionTimeoutMs}ms is too short for --delay ${delayMs}ms; an election takes four message delays, so the minimum is ${4 * delayMs}ms`;
  const mib = (clients * commandBytes) / 2 ** 20;
  if (mib > MAX_IN_FLIGHT_MIB)
    return `--clients ${clients} with --bytes ${commandBytes} puts ${Math.ceil(mib)} MiB in flight; the limit is ${MAX_IN_FLIGHT_MIB} MiB`;
  return undefined;
}
