/**
 * Free ports, for servers that restart at the same address.
 *
 * A port looks free until its server has started, and again while that server is stopped. So each even port is reserved
 * by listening on the odd port above it until this process ends. No other call, in any process, can then pick it.
 */

import { once } from "node:events";
import { createServer, type Server } from "node:net";

// Operating systems assign higher ports to sockets that ask for any. Such a socket could take the port of a stopped
// server.
const first = 10_000;
const last = 32_000;

/** Reserves `count` ports of 127.0.0.1 that are free. */
export async function freePorts(count: number): Promise<readonly number[]> {
  const ports: number[] = [];
  while (ports.length < count) {
    const port = first + 2 * Math.floor((Math.random() * (last - first)) / 2);
    const reservation = await listen(port + 1);
    const probe = reservation?.unref() && (await listen(port));
    if (probe === undefined) continue;
    await once(probe.close(), "close");
    ports.push(port);
  }
  return ports;
}

/** Returns undefined if the port is taken. Windows reports the ports that it keeps for itself as EACCES. */
async function listen(port: number): Promise<Server | undefined> {
  const server = createServer();
  try {
    await once(server.listen(port, "127.0.0.1"), "listening");
    return server;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "EADDRINUSE" || code === "EACCES") return undefined;
    throw error;
  }
}
