/** Network addresses in text form: `host:port`, `[::1]:port`, or `:port` for the local machine. */

import { AddressError } from "./errors.ts";

/** A host and a port. */
export interface Address {
  /** A host name or an IP address. */
  readonly host: string;
  /** The port; 0 for any free port. */
  readonly port: number;
}

/**
 * Parses an address.
 *
 * @throws {AddressError} if `text` is not an address.
 */
export function parseAddress(text: string): Address {
  const [, bracketed, plain, digits] =
    /^(?:\[([^\]]+)\]|([^:[\]\s]*)):(\d{1,5})$/.exec(text.trim()) ?? [];
  const port = Number(digits);
  if (digits === undefined || port > 65_535) throw new AddressError(text);
  return { host: bracketed ?? (plain || "127.0.0.1"), port };
}

export function describeAddress({ host, port }: Address): string {
  return host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
}
