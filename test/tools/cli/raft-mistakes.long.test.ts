// Mistakes with the `raft` commands: repeated flags, paths that no shell has handled, outputs that are not files, runs that
// overlap, and secrets in the wrong place.

import { spawnSync } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { encodeBackup } from "../../../src/extras/kv/store/image.ts";
import { KvStore } from "../../../src/extras/kv/store/store.ts";
import { backup } from "../../../src/tools/cli/raft/backup.ts";
import { restore } from "../../../src/tools/cli/raft/restore.ts";
import { serve } from "../../../src/tools/cli/raft/serve.ts";
import { runCaptured } from "../../run-captured.ts";

const home = process.cwd();
let base = "";
beforeEach(() => {
  base = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), "goroutine-kit-mistakes-")));
  process.chdir(base);
});
afterEach(() => {
  process.chdir(home);
  fs.rmSync(base, { recursive: true });
});

/** Runs a command line, whose words are separated by spaces. A node is stopped at once. */
function raft(line: string, environment: Record<string, string> = {}) {
  const [name, ...args] = line.split(" ");
  return runCaptured((output) =>
    name === "serve"
      ? serve(args, output, AbortSignal.abort(), environment)
      : (name === "backup" ? backup : restore)(args, output, environment),
  );
}

const image = await buffer(
  Readable.from(encodeBackup({ nonce: "n", version: 1 }, new KvStore().copy().state)),
);

/** Starts a server that stands in for a node, and returns its address. */
async function node(respond = (response: ServerResponse): unknown => response.end(image)) {
  const server = createServer((_, response) => respond(response));
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

it("a repeated flag gets one warning, unless its values are the same", async () => {
  const { status, err } = await raft(
    "serve --id 3 --id 3 --data d --peers 1=:1 --peers 2=:2 --peers 3=:0",
  );
  expect([status, err]).toEqual([
    0,
    "WARN raft serve: --peers is given several times, and only the last counts; give one list, with commas\n",
  ]);
});

describe.skipIf(process.platform === "win32")("a path", () => {
  it.each(["~/d", '"/d"', "'d'", "$HOME/d", "%APPDATA%", "d\r", "-"])(
    "such as %j is taken literally, and its place is reported",
    async (path) => {
      fs.writeFileSync("file", image);
      const place = JSON.stringify(join(base, path));
      for (const command of ["restore --backup file", "serve"]) {
        const result = await raft(`${command} --id 1 --peers 1=:0 --data ${path}`);
        expect(result).toMatchObject({ status: 0, err: expect.stringContaining(place) });
      }
      expect(fs.readdirSync(path)).toContain("identity");
      expect((await raft(`backup --data none --output ${path}`)).err).toContain(place);
    },
  );

  it("to a link gets the backup where the link leads, also if nothing is there yet", async () => {
    fs.mkdirSync("volume/deep", { recursive: true });
    fs.symlinkSync("volume/deep", "folder");
    fs.symlinkSync("../file", "folder/link");
    fs.symlinkSync("folder/link", "link");
    for (const _ of ["new", "existing"]) {
      const result = await raft(`backup --from http://${await node()} --output link`);
      expect(result).toMatchObject({ status: 0, err: "" });
      expect(fs.readFileSync("volume/file")).toEqual(image);
      expect(fs.readlinkSync("link")).toBe("folder/link");
      fs.writeFileSync("volume/file", "old");
    }
  });

  it("to anything else is refused as the output, and stays", async () => {
    // Node cannot make a named pipe.
    const socket = createServer().listen(join(base, "socket"));
    onTestFinished(() => void socket.close());
    await once(socket, "listening");
    fs.symlinkSync("socket", "link");
    fs.symlinkSync("loop", "loop");
    const from = `http://${await node()}`;
    for (const path of ["socket", "link", "loop", ".", "new/"])
      expect(await raft(`backup --from ${from} --output ${path}`)).toMatchObject({ status: 1 });
    const entries = fs.readdirSync(".", { withFileTypes: true });
    expect(entries.map((entry) => entry.isFile())).toEqual([false, false, false]);
  });
});

it("a backup does not replace a file of a node", async () => {
  fs.writeFileSync("file", image);
  await raft("restore --backup file --id 1 --peers 1=:0 --data d");
  const contents = () => fs.readdirSync("d").map((name) => [name, fs.readFileSync(`d/${name}`)]);
  const before = contents();
  const from = `--from http://${await node()}`;
  for (const source of ["--data d", from])
    for (const name of fs.readdirSync("d"))
      expect(await raft(`backup ${source} --output d/${name}`)).toMatchObject({
        status: 1,
        err: expect.stringContaining("is a file of a node"),
      });
  expect(contents()).toEqual(before);
  for (const path of ["d/snapshot-monday", "identity", "identity"])
    expect(await raft(`backup ${from} --output ${path}`)).toMatchObject({ status: 0 });
});

it.each(["n".repeat(251), "é".repeat(120)])("a backup can have a long name: %#", async (name) => {
  const result = await raft(`backup --from http://${await node()} --output ${name}`);
  expect([result.err, fs.readdirSync(".")]).toEqual(["", [name]]);
});

it("a mistyped file of a secret is named if its folder exists", async () => {
  for (const path of [join(base, "tokn"), "./tokn"]) {
    const { err } = await raft(
      `backup --output f --from http://${await node()} --token-file ${path}`,
    );
    expect(err).toMatch(/ENOENT.*tokn/);
  }
});

it("a backup that another one overtakes does not publish a part of that", async () => {
  const responses: ServerResponse[] = [];
  let arrived = () => {};
  const from = await node((response) => {
    responses.push(response);
    arrived();
  });
  const begin = async () => {
    const ended = raft(`backup --from http://${from} --output file`);
    await new Promise<void>((resolve) => {
      arrived = resolve;
    });
    return { ended };
  };
  const [first, second] = [await begin(), await begin()];
  responses[0]?.end(image.subarray(0, 9));
  expect(await first.ended).toMatchObject({ status: 1 });
  responses[1]?.end(image);
  expect(await second.ended).toMatchObject({ status: 0 });
  expect([fs.readdirSync("."), fs.readFileSync("file")]).toEqual([["file"], image]);
});

it("a backup removes only the temporary files of runs that have ended", async () => {
  const { pid } = spawnSync(process.execPath, ["--version"]);
  const kept = [`file.${process.ppid}-0123abcd.tmp`, "file.tmp", `other.${pid}-0123abcd.tmp`];
  for (const name of [...kept, `file.${pid}-0123abcd.tmp`]) fs.writeFileSync(name, "");
  await raft(`backup --from http://${await node()} --output file`);
  expect(fs.readdirSync(".").sort()).toEqual(["file", ...kept]);
});

const start = "serve --id 1 --data d --peers 1=:0";
const key = "-----BEGIN_PRIVATE_KEY-----\nhunter2\n-----END_PRIVATE_KEY-----";

it.each([
  ["backup --output f --from http://me:hunter2@NODE", {}, "status 401"],
  ["backup --output f --from http://hunter2@NODE/path?key=hunter2", {}, "are ignored"],
  ["backup --output f --from me:hunter2@NODE", {}, "must be a URL"],
  ["backup --output f --from http://hunter2/x@NODE", {}, "must be a URL"],
  ["backup --output f --from NODE?key=hunter2", {}, "must be a URL"],
  ["backup --output f", { RAFT_FROM: '"http://me:hunter2@NODE"' }, "with its quotes"],
  ["backup --output f --from http://NODE --token-file hunter2", {}, "path of a file"],
  ["backup --output f --from http://NODE", { RAFT_TOKEN: '"hunter2"' }, "has quotes"],
  ["backup --output f RAFT_TOKEN=hunter2", {}, "Unexpected argument"],
  ["backup --output f http://hunter2@NODE", {}, "Unexpected argument"],
  ["backup --output f me:hunter2@NODE", {}, "Unexpected argument"],
  ["backup --output f --token-file= hunter2", {}, "Unexpected argument at position 4"],
  [`${start} --insecure hunter2`, {}, "Unexpected argument at position 8"],
  ["backup --output f --from http://NODE --token-file /hunter2", {}, "path of a file"],
  ["backup --output f --from http://NODE --token-file hunter2/", {}, "path of a file"],
  ["backup --output f --from http://NODE --token-file x/hunter2", {}, "path of a file"],
  ["backup --output f --token=hunter2", {}, "unknown option"],
  ["backup --output f long-hunter2", { RAFT_TOKEN: "long-hunter2" }, "Unexpected argument"],
  [`${start},2=me:hunter2@NODE`, {}, "only host:port"],
  [`${start} --http hunter2@NODE`, {}, "only host:port"],
  [`${start} ${key}`, {}, "unknown option"],
  [start, { RAFT_TLS_CERT: key }, "--tls-cert cannot be read"],
  [
    start,
    { RAFT_TLS_CERT: import.meta.filename, RAFT_TLS_KEY: "hunter2" },
    "--tls-key cannot be read",
  ],
  [start, { RAFT_TLS_CERT: "hunter2".repeat(40) }, "--tls-cert cannot be read"],
  [start, { RAFT_TOKEN_FILE: "~hunter2" }, "with its ~"],
])("%j with %j shows no secret", async (line, environment, reason) => {
  const address = await node((response) => response.writeHead(401).end());
  const { out, err } = await raft(line.replace("NODE", address), environment);
  expect(err).toContain(reason);
  expect(out + err).not.toContain("hunter2");
});
