// Real clients get the same answer, and have the same effect, at the leader and at a follower. The nodes use TLS with
// certificates that the commands of the guide have made. These name only the host in `peers`, not the HTTP address.

import { execFile, execSync, spawn, spawnSync } from "node:child_process";
import { createHash, X509Certificate } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { findBrowser } from "../../../scripts/browser.ts";
import type { KvClient, KvServer, KvServerOptions } from "../../../src/extras/kv/index.ts";
import { newNode } from "../../../src/raft/csp/index.ts";
import { freePorts } from "../../free-ports.ts";
import { DevTools } from "./clients/dev-tools.ts";
import { ServerCluster } from "./servers.ts";

const folder = mkdtempSync(join(tmpdir(), "goroutine-kit-clients-"));
const ca = join(folder, "ca.pem");
const token = "secret";
const isInstalled = (program: string) => spawnSync(program, ["--help"]).error === undefined;
const browser = await findBrowser();

interface Case {
  readonly name: string;
  readonly method: string;
  /** After the path of the key, whose value is "old". */
  readonly query?: string;
  readonly headers?: readonly string[];
  readonly body?: string;
  readonly isChunked?: true;
  readonly lacksToken?: true;
  readonly status: number;
  readonly says: string;
  /** The value afterwards. By default, it is unchanged. */
  readonly leaves?: string | null;
}

const huge = "x".repeat(8 << 20);
const cases: readonly Case[] = [
  { name: "a read", method: "GET", status: 200, says: "old" },
  { name: "a write", method: "PUT", body: "new", status: 200, says: "former", leaves: "new" },
  {
    name: "a write in chunks",
    method: "PUT",
    body: "new",
    isChunked: true,
    status: 200,
    says: "former",
    leaves: "new",
  },
  { name: "an empty write", method: "PUT", status: 200, says: "former", leaves: "" },
  {
    name: "a delete with a body",
    method: "DELETE",
    body: "{}",
    status: 200,
    says: "former",
    leaves: null,
  },
  {
    name: "an unmet condition",
    method: "DELETE",
    body: "{}",
    headers: ['If-Match: "1"'],
    status: 412,
    says: "unmet",
  },
  {
    name: "an unknown parameter",
    method: "PUT",
    query: "?ttl=1",
    body: "new",
    status: 400,
    says: "ttl",
  },
  { name: "a huge value", method: "PUT", body: huge, status: 413, says: "exceeds the limit" },
  {
    name: "a huge value in chunks",
    method: "PUT",
    body: huge,
    isChunked: true,
    status: 413,
    says: "exceeds the limit",
  },
  {
    name: "a huge value without the token",
    method: "PUT",
    body: huge,
    lacksToken: true,
    status: 401,
    says: "token",
  },
  {
    name: "a huge URL",
    method: "PUT",
    query: `?expected=${"x".repeat(60_000)}`,
    body: "new",
    status: 431,
    says: "exceed the limit",
  },
];

type CommandLine = (each: Case, url: string, headers: readonly string[]) => readonly string[];

const script =
  (file: string): CommandLine =>
  ({ method, isChunked }, url, headers) => [
    join(import.meta.dirname, "clients", file),
    method,
    url,
    ca,
    isChunked ? "chunked" : "whole",
    ...headers,
  ];

const curl: CommandLine = ({ method, body, isChunked }, url, headers) => [
  ...["-sS", "--noproxy", "*", "--cacert", ca, "-w", "%{http_code}", "-X", method, url],
  ...(body === undefined ? [] : ["--data-binary", "@-"]),
  ...[...headers, ...(isChunked ? ["Transfer-Encoding: chunked"] : [])].flatMap((each) => [
    "-H",
    each,
  ]),
];

function run(program: string, args: readonly string[], input: string): Promise<string> {
  return new Promise((resolve) => {
    const env = { ...process.env, NODE_EXTRA_CA_CERTS: ca };
    const child = execFile(program, args, { env }, (_, out, err) => resolve(err + out));
    child.stdin?.on("error", () => {}).end(input);
  });
}

afterAll(() => rmSync(folder, { recursive: true }));

describe.runIf(isInstalled("openssl"))("with the guide's certificates", () => {
  let cluster: ServerCluster;
  let client: KvClient;
  let options: Partial<KvServerOptions>;
  let leader: KvServer;
  let follower: KvServer;
  const pem = (name: string) => readFileSync(join(folder, name), "utf8");
  const urlOf = ({ httpAddress }: KvServer) => `https://localhost:${httpAddress?.port}`;

  beforeAll(async () => {
    const guide = readFileSync("docs/extras/store-operations.md", "utf8");
    const commands = /^ *openssl req -x509[^`]*/m.exec(guide)?.[0] ?? "false";
    execSync(`set -e\n${commands.replaceAll("raft-1", "localhost").replace(",IP:127.0.0.1", "")}`, {
      cwd: folder,
      stdio: "pipe",
    });
    const tls = { ca: pem("ca.pem"), cert: pem("node.pem"), key: pem("node.key") };
    options = { tls, token, electionTimeoutMs: 1_500 };
    cluster = await ServerCluster.start(newNode, 2, options, "localhost");
    client = cluster.client({ tls: { ca: tls.ca }, token });
    await client.set("first", "");
    const [one, other] = [...cluster.servers.values()] as [KvServer, KvServer];
    [leader, follower] = (await one.node.status()).role === "leader" ? [one, other] : [other, one];
  });
  afterAll(() => cluster.stopAll());

  describe.each([
    ["fetch", process.execPath, script("ask.mjs")],
    ["curl", "curl", curl],
    ["Python", "python3", script("ask.py")],
  ])("%s", (_, program, commandLine) => {
    it.runIf(isInstalled(program)).each(cases)(
      "$name gets $status from every node",
      async (each) => {
        const { query = "", headers = [], body = "", leaves = "old" } = each;
        for (const server of [leader, follower]) {
          await client.set("é", "old");
          const all = each.lacksToken ? headers : [...headers, `Authorization: Bearer ${token}`];
          const answer = await run(
            program,
            commandLine(each, `${urlOf(server)}/kv/%C3%A9${query}`, all),
            body,
          );
          expect(answer).toMatch(new RegExp(`${each.says}.*${each.status}$`, "s"));
          expect(await client.getText("é")).toBe(leaves);
        }
      },
    );
  });

  it.runIf(browser !== undefined)(
    "Chromium's EventSource misses nothing at either node through a restart of both",
    async () => {
      const ports = await freePorts(2);
      const start = (id: number) =>
        cluster.start(id, {
          ...options,
          electionTimeoutMs: 200,
          http: { host: "127.0.0.1", port: ports[id - 1] as number },
        });
      const stopBoth = () => Promise.all([cluster.stop(1), cluster.stop(2)]);
      await stopBoth();
      const servers = [await start(1), await start(2)];
      const key = new X509Certificate(pem("node.pem")).publicKey.export({
        type: "spki",
        format: "der",
      });
      const chromium = spawn(
        browser?.program ?? "",
        [
          ...[
            "--headless",
            "--no-sandbox",
            "--no-proxy-server",
            "--no-first-run",
            "--disable-gpu",
            "--disable-quic",
          ],
          ...["--disable-background-networking", "--disable-component-update", "--disable-sync"],
          `--ignore-certificate-errors-spki-list=${createHash("sha256").update(key).digest("base64")}`,
          `--user-data-dir=${join(folder, "profile")}`,
          "--remote-debugging-pipe",
        ],
        { stdio: ["ignore", "ignore", "ignore", "pipe", "pipe"] },
      );
      const browse = new DevTools(chromium);
      onTestFinished(() => browse.close());
      const pages = await Promise.all(
        servers.map((server) => browse.open(`${urlOf(server)}/health`, `Bearer ${token}`)),
      );
      const version = await client.set("news", "1");
      for (const evaluate of pages)
        await evaluate(`seen = []; source = new EventSource("/watch?key=news&after=${version - 1}");
        source.addEventListener("set", ({ data }) => seen.push(JSON.parse(data).value));
        source.addEventListener("error", ({ data }) => { refused ||= data !== undefined; }); refused = false`);
      const until = (evaluate: (code: string) => Promise<unknown>, code: string) =>
        vi.waitFor(async () => expect(await evaluate(code)).toBe(true), 30_000);
      for (const evaluate of pages) await until(evaluate, 'seen.join() === "1"');
      await stopBoth();
      await start(1);
      await until(pages[0] as (typeof pages)[number], "refused");
      await start(2);
      await client.set("news", "2");
      for (const evaluate of pages) await until(evaluate, 'seen.join() === "1,2"');
    },
    90_000,
  );
});
