/**
 * TCP and TLS streams with non-blocking writes. This is the only file in this folder that depends on the
 * platform.
 *
 * Invariants:
 * - `closed` of a handler is called once, and nothing after it.
 * - All data written within an iteration of the event loop is sent by one system call.
 */

import { createPrivateKey, X509Certificate } from "node:crypto";
import { once } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import { createServer, connect as dial, isIP, type Server, type Socket } from "node:net";
import { nextTick, platform, report } from "node:process";
import type { Writable } from "node:stream";
import { createServer as createTlsServer, connect as dialTls, TLSSocket } from "node:tls";
import { OptionError } from "../rules/index.ts";
import { type Address, describeAddress } from "./address.ts";
import { Descriptors } from "./descriptors.ts";

/** The certificates of a stream, in PEM; see `TlsCertificates`. Clients need none of their own. */
export interface StreamSecurity {
  readonly ca: string;
  readonly cert?: string;
  readonly key?: string;
}

/** Throws OptionError unless `ca` has a certificate. Given none, Node would trust its default authorities. */
export function checkAuthority(ca: string, name = "tls.ca"): void {
  certificateIn(ca, name);
}

/** Throws OptionError unless all three can be used together. Its message puts `prefix` before their names. */
export function checkCertificates(
  { ca, cert, key }: Required<StreamSecurity>,
  prefix = "tls.",
): void {
  const hasKey = (pem: string) => /PRIVATE KEY-----/.test(pem);
  if (hasKey(cert) && !hasKey(key) && /CERTIFICATE-----/.test(key))
    throw new OptionError(
      `${prefix}cert and ${prefix}key are swapped: the first has the private key, the second the certificate`,
    );
  checkAuthority(ca, `${prefix}ca`);
  const certificate = certificateIn(cert, `${prefix}cert`);
  const privateKey = parsed(`${prefix}key`, "unencrypted private key", () => createPrivateKey(key));
  if (!certificate.checkPrivateKey(privateKey))
    throw new OptionError(`${prefix}key is not the key of the certificate in ${prefix}cert`);
}

function certificateIn(pem: string, name: string): X509Certificate {
  // Callers in JavaScript also pass the Buffers and arrays that Node takes.
  return parsed(name, "certificate", () => new X509Certificate([pem].flat().join("\n")));
}

function parsed<T>(name: string, what: string, parse: () => T): T {
  try {
    return parse();
  } catch (cause) {
    throw new OptionError(`${name} contains no ${what} in PEM format`, { cause });
  }
}

/** Receives the data of a stream. Must not throw. */
export interface StreamHandler {
  received(bytes: Uint8Array): void;
  /** Called when the stream has closed, with the reason. */
  closed(reason: string): void;
}

const UNKNOWN_ADDRESS = "an unknown address";

export class ByteStream {
  readonly #socket: Socket;
  #corked = false;
  #draining: Promise<void> | null = null;
  #handler: StreamHandler | null = null;
  #reason = "the other end closed the connection";

  constructor(socket: Socket) {
    this.#socket = socket;
    socket.setNoDelay(true);
    socket.on("data", (bytes: Uint8Array) => this.#handler?.received(bytes));
    socket.on("error", (error: Error & { code?: string }) => {
      // A refused caller may reset the connection, which must not hide why it was refused.
      // The error for a host with several addresses has no message.
      if (!socket.writableEnded) this.#reason = error.message || (error.code ?? error.name);
    });
    socket.on("close", () => this.#close());
  }

  handleWith(handler: StreamHandler): void {
    this.#handler = handler;
  }

  /** The number of bytes that were written but have not left this process. */
  get bufferedBytes(): number {
    return this.#socket.writableLength;
  }

  /** True if the other end has a certificate signed by the trusted authority. */
  get isAuthenticated(): boolean {
    const socket = this.#socket;
    if (!(socket instanceof TLSSocket) || !socket.authorized) return false;
    // A resumed session counts as authorized even if there never was a certificate.
    return Object.keys(socket.getPeerCertificate()).length > 0;
  }

  /** The address of the other end, for log messages. */
  get remote(): string {
    const { remoteAddress, remotePort } = this.#socket;
    if (remoteAddress === undefined) return UNKNOWN_ADDRESS;
    return describeAddress({ host: remoteAddress, port: remotePort ?? 0 });
  }

  /** Writes the bytes, which must not be modified afterwards. */
  write(bytes: Uint8Array): void {
    if (this.#socket.destroyed) return;
    if (!this.#corked) {
      this.#corked = true;
      this.#socket.cork();
      nextTick(this.#uncork);
    }
    // V8 keeps an array of up to 64 bytes in its heap. The socket would give it a buffer of its own, which costs more.
    this.#socket.write(bytes.length <= 64 ? Buffer.from(bytes) : bytes);
  }

  /** Closes the stream after everything written has left, and then calls `closed` with the reason. */
  end(reason: string): void {
    this.#reason = reason;
    this.#socket.end();
    // Closes the stream even if the other end never responds.
    this.#socket.setTimeout(1_000, () => this.#socket.destroy());
  }

  /** Closes the stream immediately, and calls `closed` with the reason before it returns. */
  destroy(reason: string): void {
    this.#reason = reason;
    this.#socket.destroy();
    this.#close();
  }

  /** Resolves once everything written has left this process, or the stream has closed. */
  drained(): Promise<void> {
    // Thousands of watches may wait on one stream.
    this.#draining ??= drained(this.#socket).then(() => {
      this.#draining = null;
    });
    return this.#draining;
  }

  /** Stops reading until `resume`, which makes the other end wait. */
  pause(): void {
    this.#socket.pause();
  }

  resume(): void {
    this.#socket.resume();
  }

  readonly #uncork = (): void => {
    this.#corked = false;
    this.#socket.uncork();
  };

  #close(): void {
    const handler = this.#handler;
    this.#handler = null;
    handler?.closed(this.#reason);
  }
}

/** Resolves once everything written has left this process, or the stream has closed. */
export function drained(stream: Writable): Promise<void> {
  // A socket ends when the other end has. It then emits no "drain", however much it still holds.
  if (stream.destroyed || !(stream.writableNeedDrain || stream.writableEnded))
    return Promise.resolve();
  return new Promise((resolve) => {
    const done = () => {
      stream.off("drain", done);
      stream.off("close", done);
      resolve();
    };
    stream.on("drain", done);
    stream.on("close", done);
  });
}

/**
 * Connects to an address. Calls `connected` on success, and `closed` of the handler on failure. With
 * certificates, the other end must have one for the host name.
 */
export function connect(
  { host, port }: Address,
  security: StreamSecurity | undefined,
  connected: () => void,
): ByteStream {
  if (security === undefined) return new ByteStream(dial({ host, port }).on("connect", connected));
  const servername = isIP(host) ? "" : host;
  const socket = dialTls({ host, port, servername, ...security });
  return new ByteStream(socket.on("secureConnect", connected));
}

let ofProcess: Descriptors | null = null;

/** Returns the descriptors that all nodes of this process share. Throws if their limit is too low for one. */
export function descriptors(): Descriptors {
  ofProcess ??= new Descriptors(...limitAndOpenFiles());
  return ofProcess;
}

function limitAndOpenFiles(): [limit: number, open: number] {
  // Windows has no such limit. A report can take seconds there, and can crash the process under Wine.
  if (platform === "win32") return [Number.POSITIVE_INFINITY, 0];
  try {
    const open = readdirSync("/dev/fd").length;
    const limit =
      platform === "linux"
        ? /^Max open files +(\d+)/m.exec(readFileSync("/proc/self/limits", "utf8"))?.[1]
        : (report.getReport() as { userLimits?: { open_files: { soft: unknown } } }).userLimits
            ?.open_files.soft;
    return [Number(limit) || Number.POSITIVE_INFINITY, open];
  } catch {
    // A sandbox may hide the limit.
    return [Number.POSITIVE_INFINITY, 0];
  }
}

export interface Listener {
  /** The address, with the actual port if 0 was requested. */
  readonly address: Address;
  /** Accepts no new streams, closes the accepted ones, and resolves once the port is free. */
  close(): Promise<void>;
}

/**
 * Starts a server, and returns its address with the actual port. Calls `refused` if the system fails to accept a
 * connection, or if one is closed at once because this user may have no more descriptors.
 */
export async function startServer(
  server: Server,
  { host, port }: Address,
  user: "client" | "node",
  refused: (remote: string, reason: string) => void,
): Promise<Address> {
  // Node's own `listen` would throw from a callback, where nothing can catch the error.
  if (process.permission?.has("net") === false) {
    const text = `cannot listen at ${describeAddress({ host, port })}, since Node was started with --permission; add --allow-net`;
    throw Object.assign(new Error(text), { code: "ERR_ACCESS_DENIED" });
  }
  const files = descriptors();
  server.on("connection", (socket: Socket) => {
    const reason = files.refusalFor(user);
    if (reason === null) {
      files.count(socket);
      return;
    }
    refused(remoteOf(socket), reason);
    socket.destroy();
  });
  await once(server.listen({ host, port }), "listening");
  server.on("error", (error) => refused(UNKNOWN_ADDRESS, error.message));
  return { host, port: (server.address() as { port: number }).port };
}

const HANDSHAKE_MS = 10_000;

/**
 * Listens at an address. Calls `accept` with each stream, and `failed` if a TLS handshake fails or a connection
 * cannot be accepted. Throws an error of the system, for example if the address is in use.
 */
export async function listen(
  address: Address,
  security: StreamSecurity | undefined,
  accept: (stream: ByteStream) => void,
  failed: (remote: string, reason: string) => void,
): Promise<Listener> {
  const take = (socket: Socket) => accept(new ByteStream(socket));
  const server: Server =
    security === undefined
      ? createServer(take)
      : createTlsServer(
          // Clients have no certificate. `isAuthenticated` distinguishes them from nodes.
          {
            ...security,
            requestCert: true,
            rejectUnauthorized: false,
            handshakeTimeout: HANDSHAKE_MS,
          },
          take,
        );
  server.on("tlsClientError", (error: Error, socket: Socket) => {
    failed(remoteOf(socket), error.message);
    // Node leaves the socket open after a handshake has timed out.
    socket.destroy();
  });
  const taken = new Set<Socket>();
  server.on("connection", (socket: Socket) => {
    taken.add(socket);
    socket.once("close", () => taken.delete(socket));
  });
  return {
    address: await startServer(server, address, "node", failed),
    close: () =>
      new Promise<void>((resolve) => {
        server.close(() => resolve());
        for (const socket of taken) socket.destroy();
      }),
  };
}

function remoteOf(socket: Socket): string {
  return describeAddress({ host: socket.remoteAddress ?? "?", port: socket.remotePort ?? 0 });
}
