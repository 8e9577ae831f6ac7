/**
 * Access control for HTTP requests, and for the addresses at which a node may listen.
 *
 * Invariants:
 * - Web pages of other sites cannot use a node through a visitor's browser: neither by sending it requests
 *   (`Origin` is checked), nor through a host name that resolves to the node's address (DNS rebinding; `Host`
 *   is checked).
 * - A node without certificates and a token is reachable only from its own machine, unless its options allow
 *   more.
 */

import { OptionError } from "../../../raft/rules/index.ts";
import { type Address, isLoopback } from "../../../raft/transport/address.ts";
import { isToken } from "../../../raft/transport/handshake.ts";
import { requireThat } from "../../../runtime/errors/argument-kinds.ts";
import { errorResponse, type HttpResponse } from "./http-response.ts";

export interface HttpAccess {
  readonly scheme: "http" | "https";
  /**
   * The token that clients must send, as a bearer token or as the password of any user. Undefined if none is
   * needed.
   */
  readonly token: string | undefined;
  /**
   * The host names accepted in requests if no token is needed, in lower case. IP addresses and localhost
   * always are.
   */
  readonly hosts: ReadonlySet<string>;
}

/** Returns null if the request is allowed. `header` takes names in lower case. */
export function denialOf(
  path: string,
  header: (name: string) => string | null,
  { scheme, token, hosts }: HttpAccess,
): HttpResponse | null {
  const host = header("host") ?? "";
  const origin = header("origin");
  if (origin !== null && origin !== `${scheme}://${host}`)
    return errorResponse(403, "origin", `pages of ${origin} may not use this node`);
  // Open to monitoring without a token: they reveal only which node is the leader.
  if (path === "/health" || path === "/ready") return null;
  if (token !== undefined) {
    if (isToken(tokenIn(header("authorization") ?? ""), token)) return null;
    const message =
      "a token is required: send Authorization: Bearer TOKEN, or the token as the password of any user";
    return errorResponse(401, "token", message, { "www-authenticate": 'Basic realm="Raft node"' });
  }
  const name = host.replace(/:\d+$/, "").toLowerCase();
  if (isIp(name) || name === "localhost" || hosts.has(name)) return null;
  const message = `${JSON.stringify(name)} is not a known name of this node; use its IP address, or start it with a token`;
  return errorResponse(403, "host", message);
}

function tokenIn(authorization: string): string | null {
  const [, scheme = "", rest = ""] = /^(\w+) +(.*)$/.exec(authorization) ?? [];
  if (scheme.toLowerCase() === "bearer") return textOf(rest);
  if (scheme.toLowerCase() !== "basic") return null;
  try {
    return textOf(atob(rest)).replace(/^[^:]*:/, "");
  } catch {
    return null;
  }
}

/** Decodes bytes, given as one character each: from UTF-8 as curl sends it, or else from Latin-1 as fetch does. */
function textOf(bytes: string): string {
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(Buffer.from(bytes, "latin1"));
  } catch {
    return bytes;
  }
}

function isIp(name: string): boolean {
  return /^\d{1,3}(\.\d{1,3}){3}$/.test(name) || /^\[[\da-f:.]+\]$/.test(name);
}

/** Throws OptionError if other machines can reach one of the addresses, unless `isGuarded`. */
export function checkExposure(
  addresses: readonly (Address | undefined)[],
  isGuarded: boolean,
): void {
  for (const address of isGuarded ? [] : addresses) {
    if (address === undefined || isLoopback(address)) continue;
    const isAddress = typeof address?.host === "string";
    requireThat(isAddress, "KvServer: listen and http", "{ host, port }", address);
    throw new OptionError(
      `${address.host} can be reached from other machines, which requires certificates (tls) and a token, or "insecure" if the network is trusted`,
    );
  }
}
