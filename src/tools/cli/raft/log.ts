/** Formats a node's log lines with time and level, and keeps connection messages few. */

import type { KvObserver } from "../../../extras/kv/server/server.ts";

export type Logger = (level: "info" | "warn" | "error", text: string) => void;

export function loggerFor(node: number, out: (text: string) => void): Logger {
  return (level, text) =>
    out(`${new Date().toISOString()} ${level.toUpperCase().padEnd(5)} node ${node}: ${text}\n`);
}

/** The minimum interval between log lines about unknown callers with the same reason. */
const UNKNOWN_CALLER_INTERVAL_MS = 60_000;

/**
 * Logs changes of leader and connections. An unreachable node is retried many times a minute, so each reason
 * is logged once until the node is reachable again.
 */
export function observerWith(log: Logger): KvObserver {
  const reasons = new Map<number, Set<string>>();
  const unknownCallers = new Map<string, number>();
  return {
    led: (leader, term) =>
      leader === null
        ? log("warn", `no leader is known in term ${term}`)
        : log("info", `node ${leader} leads in term ${term}`),
    connected: (node) => {
      reasons.delete(node);
      log("info", `connected to node ${node}`);
    },
    disconnected: (node, reason) => {
      const logged = reasons.getOrInsert(node, new Set());
      if (logged.has(reason)) return;
      logged.add(reason);
      log("warn", `not connected to node ${node}: ${reason}`);
    },
    left: (remote, node, reason) => {
      if (node !== null) return;
      const now = Date.now();
      for (const [each, sinceMs] of unknownCallers)
        if (now - sinceMs >= UNKNOWN_CALLER_INTERVAL_MS) unknownCallers.delete(each);
      if (unknownCallers.has(reason)) return;
      unknownCallers.set(reason, now);
      log("warn", `connection from ${remote} ended: ${reason}`);
    },
  };
}
