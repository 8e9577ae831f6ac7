// The options of the `raft` commands as people type them, and credentials as editors and shells save them.

import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, get } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { json } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { afterAll, expect, it } from "vitest";
import { KvClient } from "../../../src/extras/kv/index.ts";
import { denialOf } from "../../../src/extras/kv/server/http-access.ts";
import { encodeBackup } from "../../../src/extras/kv/store/image.ts";
import { TcpTransport } from "../../../src/raft/transport/index.ts";
import { backup } from "../../../src/tools/cli/raft/backup.ts";
import { durationOf, sizeOf, tokenOf } from "../../../src/tools/cli/raft/options.ts";
import { serve } from "../../../src/tools/cli/raft/serve.ts";
import { runCaptured } from "../../run-captured.ts";

const base = mkdtempSync(join(tmpdir(), "goroutine-kit-options-"));
afterAll(() => rmSync(base, { recursive: true }));

let files = 0;
function fileWith(content: string | Uint8Array): string {
  const path = join(base, `file-${++files}`);
  writeFileSync(path, content);
  return path;
}
const pem = (name: string) =>
  name === ""
    ? fileWith("")
    : fileURLToPath(new URL(`../../raft/transport/certificates/${name}`, import.meta.url));

it("sizes and durations take units", () => {
  expect(["2", "1GB", " 1.5 gib", "512k", "9B"].map((text) => sizeOf("x", text))).toEqual([
    2 ** 21,
    2 ** 30,
    1.5 * 2 ** 30,
    2 ** 19,
    9,
  ]);
  expect(["20", "20ms", "1.5 S", "2m"].map((text) => durationOf("x", text))).toEqual([
    20, 20, 1_500, 120_000,
  ]);
  for (const text of ["", "0", "-1", "1s", "1,5GB"])
    expect(() => sizeOf("x", text)).toThrow(`"${text}"`);
  for (const text of ["", "0s", "1.5", "1GB", "25h", "1constructor"])
    expect(() => durationOf("x", text)).toThrow(`"${text}"`);
});

it("a token is read from any text file, or refused", () => {
  const text = "\uFEFFsécret\r\n";
  for (const content of [text, Buffer.from(text, "utf16le"), Buffer.from(text, "utf16le").swap16()])
    expect(tokenOf(fileWith(content), {})).toBe("sécret");
  expect(tokenOf(undefined, { RAFT_TOKEN: text })).toBe("sécret");
  for (const content of [
    "\r\n",
    "a\nb",
    Buffer.from("ab", "utf16le"),
    Buffer.from("é", "latin1"),
  ]) {
    expect(() => tokenOf(fileWith(content), {})).toThrow("--token-file");
    expect(() => tokenOf(undefined, { RAFT_TOKEN: content.toString() })).toThrow("RAFT_TOKEN");
  }
});

it("a node takes its token without the end of the line, in either encoding of a header", () => {
  const access = { scheme: "http", token: "é\r\n", hosts: new Set<string>() } as const;
  const statusFor = (token: string) =>
    denialOf("/kv", (name) => (name === "authorization" ? `Bearer ${token}` : null), access)
      ?.status;
  expect(["é", "Ã©", "e", ""].map(statusFor)).toEqual([undefined, undefined, 401, 401]);
});

it.each([
  ["node.pem", "node.key", "", "--tls-ca contains no certificate"],
  ["node.pem", "node.key", "node.key", "--tls-ca contains no certificate"],
  ["", "node.key", "ca.pem", "--tls-cert contains no certificate"],
  ["node.pem", "", "ca.pem", "--tls-key contains no unencrypted private key"],
  ["node.key", "node.pem", "ca.pem", "--tls-cert and --tls-key are swapped"],
  ["node.pem", "stranger.key", "ca.pem", "--tls-key is not the key"],
])("the certificate %j, key %j and authority %j are refused", async (cert, key, ca, reason) => {
  const args = ["--id", "1", "--data", base, "--peers", "1=:0"];
  const environment = { RAFT_TLS_CERT: pem(cert), RAFT_TLS_KEY: pem(key), RAFT_TLS_CA: pem(ca) };
  const result = await runCaptured((output) =>
    serve(args, output, AbortSignal.abort(), environment),
  );
  expect(result).toMatchObject({ status: 2, err: expect.stringContaining(reason) });
});

it("programs cannot pass an empty authority either", () => {
  const tls = {
    cert: readFileSync(pem("node.pem"), "utf8"),
    key: readFileSync(pem("node.key"), "utf8"),
    ca: "",
  };
  expect(() => new KvClient({ nodes: [":1"], tls })).toThrow("tls.ca");
  expect(
    () => new TcpTransport({ id: 1, cluster: "c", listen: { host: "127.0.0.1", port: 0 }, tls }),
  ).toThrow("tls.ca");
});

it("a node starts from an environment with spaces, line ends, units and capitals", async () => {
  const environment = {
    RAFT_ID: "1\r",
    RAFT_DATA: join(base, "data"),
    RAFT_PEERS: " 1 = :0, ",
    RAFT_HTTP: ":0",
    RAFT_HTTP_NAMES: "a, B:8101,",
    RAFT_QUOTA_MB: "2GB",
    RAFT_ELECTION_TIMEOUT_MS: "1s",
    RAFT_STYLE: "Threads",
    RAFT_JOIN: "False",
  };
  const stop = new AbortController();
  let ended: Promise<number> | undefined;
  const port = await new Promise<string>((resolve, reject) => {
    const out = (text: string) => {
      const found = /ready \(threads\).*:(\d+)/.exec(text)?.[1];
      if (found !== undefined) resolve(found);
    };
    ended = serve([], { out, err: reject }, stop.signal, environment);
  });
  const [response] = await once(
    get(`http://127.0.0.1:${port}/status`, { headers: { host: "b" } }),
    "response",
  );
  expect(await json(response)).toMatchObject({ maxBytes: 2 ** 31 });
  stop.abort();
  expect(await ended).toBe(0);
});

it.each([
  [["--style", "locks"], {}],
  [[], { RAFT_STYLE: "Locks" }],
  [["--style", "locks"], { RAFT_STYLE: "channels" }],
])("%j with %j runs the Raft with threads", async (flags, environment) => {
  const stop = new AbortController();
  let printed = "";
  const out = (text: string) => {
    printed += text;
    if (text.includes("ready (")) stop.abort();
  };
  const args = ["--id", "1", "--data", join(base, "styled"), "--peers", "1=:0", ...flags];
  expect(await serve(args, { out, err: out }, stop.signal, environment)).toBe(0);
  expect(printed).toContain("ready (threads)");
});

it("a backup with a correct checksum is refused if it cannot be restored", async () => {
  const pieces = encodeBackup({ nonce: "n", version: 1 }, Readable.from([Buffer.from("no image")]));
  const server = createServer((_, response) => Readable.from(pieces).pipe(response));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const file = fileWith("the last backup");
  const args = [
    "--from",
    `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    "--output",
    file,
  ];
  expect(await runCaptured((output) => backup(args, output, {}))).toMatchObject({ status: 1 });
  expect(readFileSync(file, "utf8")).toBe("the last backup");
  server.close();
});
