// The verdicts on files, archives and databases.

import { join } from "node:path";
import { createFolder } from "../../temporary-folder.ts";
import { type Any, builtin, calledBack, leftOpen, type Row, rows } from "./table.ts";

const [fs, zlib] = [builtin("fs"), builtin("zlib")];
const folder = createFolder({ "file.txt": "text" });
leftOpen.defer(() => fs.rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));
const file = join(folder, "file.txt");
/** An operation on this path reaches the file system, and changes nothing. */
const missing = join(folder, "missing", "file");
const bytes = () => Buffer.alloc(1);

/** The arguments after the path or the file descriptor. */
const REST: Record<string, unknown[]> = {
  appendFile: ["text"],
  chmod: [0o644],
  chown: [-1, -1],
  copyFile: [`${missing}2`],
  cp: [`${missing}2`],
  link: [`${missing}2`],
  read: [bytes(), 0, 1, 0],
  readv: [[bytes()]],
  rename: [`${missing}2`],
  symlink: [`${missing}2`],
  utimes: [1, 1],
  write: ["text"],
  writeFile: ["text"],
  writev: [[bytes()]],
};
const restOf = (name: string) => REST[name] ?? REST[name.slice(1)] ?? [];

const BY_PATH =
  "access appendFile chmod chown copyFile cp lchown link lstat lutimes mkdir mkdtemp mkstemp open opendir readFile readdir readlink realpath rename rm rmdir stat statfs symlink truncate unlink utimes writeFile";
const BY_DESCRIPTOR =
  "close fchmod fchown fdatasync fstat fsync ftruncate futimes read readv write writev";
const OF_HANDLES =
  "appendFile chmod chown close datasync read readFile readv stat sync truncate utimes write writeFile writev";

const descriptor = () => fs.openSync(file, "r+");
async function handle(): Promise<unknown> {
  const opened = await fs.promises.open(file, "r+");
  leftOpen.defer(() => void opened.close());
  return opened;
}

async function opened(stream: Any): Promise<unknown> {
  await builtin("events").once(stream, "ready");
  return stream;
}

const zipped = async () => Buffer.concat(await zlib.createZipArchive([await entry()]).toArray());
const entry = () => zlib.ZipEntry.create("a", Buffer.alloc(1000));
let archives = 0;
async function zipPath(): Promise<string> {
  const path = join(folder, `${++archives}.zip`);
  fs.writeFileSync(path, await zipped());
  return path;
}
async function zipFile(): Promise<unknown> {
  const zip = await zlib.ZipFile.open(await zipPath(), { writable: true });
  leftOpen.defer(() => void zip.close().catch(() => {}));
  return { zip, other: await zlib.ZipEntry.create("b", bytes()) };
}

const WATCHED = { blindSpot: "a change to a watched file" };

// biome-ignore format: a table
export const fileRows: Row[] = [
  rows("fs", `${BY_PATH} exists glob`, "RealIOError", (name) => calledBack(fs, name, missing, ...restOf(name))),
  rows("fs", BY_DESCRIPTOR, "RealIOError", (name, fd) => calledBack(fs, name, fd, ...restOf(name)), descriptor),
  rows("fs", "native", "RealIOError", (name) => calledBack(fs.realpath, name, missing)),
  rows("fs", "openAsBlob", "virtual", () => fs.openAsBlob(file)),
  rows("fs", "createReadStream", "RealIOError", () => fs.createReadStream(missing).toArray()),
  rows("fs", "createWriteStream", "RealIOError", () => calledBack(fs.createWriteStream(missing), "end")),
  rows("fs", "watch", WATCHED, () => calledBack(fs, "watch", file, { signal: ended() })),
  rows("fs", "watchFile", WATCHED, () => { leftOpen.defer(() => fs.unwatchFile(file)); return calledBack(fs, "watchFile", file); }),
  rows("fs.Dir", "close read", "RealIOError", (name, dir) => dir[name](), () => leftOpen.adopt(fs.opendirSync(folder), (dir: Any) => void dir.close().catch(() => {}))),
  rows("fs.ReadStream", "close", "RealIOError", (name, stream) => calledBack(stream, name), () => opened(fs.createReadStream(file))),
  rows("fs.WriteStream", "close", "RealIOError", (name, stream) => calledBack(stream, name), () => opened(fs.createWriteStream(file, { flags: "a" }))),
  rows("fs.Utf8Stream", "flush", "RealIOError", (name, stream) => { stream.write("text"); return calledBack(stream, name); }, () => new fs.Utf8Stream({ fd: descriptor(), minLength: 100 })),
  rows("fs/promises", `${BY_PATH} mkdtempDisposable`, "RealIOError", (name) => fs.promises[name](missing, ...restOf(name))),
  rows("fs/promises", "glob", "RealIOError", () => fs.promises.glob(missing).next()),
  rows("fs/promises", "watch", WATCHED, () => fs.promises.watch(file, { signal: ended() }).next()),
  rows("fs/promises.DisposableTempDir", "remove", "RealIOError", (_, dir) => dir.remove(), () => fs.promises.mkdtempDisposable(join(folder, "a"))),
  rows("fs/promises.FileHandle", OF_HANDLES, "RealIOError", (name, on) => on[name](...restOf(name)), handle),
  rows("fs/promises.FileHandle", "readableWebStream", "RealIOError", (name, on) => on[name]().getReader().read(), handle),
  rows("buffer.Blob", "arrayBuffer bytes text", "RealIOError", (name, blob) => blob[name](), () => fs.openAsBlob(file)),
  rows("buffer.Blob", "stream", { blindSpot: "the `stream()` of a file's blob" }, (_, blob) => blob.stream().getReader().read(), () => fs.openAsBlob(file)),
  rows("sqlite", "backup", { blindSpot: "`backup` of `node:sqlite`" }, (_, db) => builtin("sqlite").backup(db, ":memory:"), () => new (builtin("sqlite").DatabaseSync)(":memory:")),
  rows("zlib", "zipFiles", "RealIOError", () => zlib.zipFiles([[file, "a"]]).toArray()),
  rows("zlib", "createZipArchive", "virtual", (_, one) => zlib.createZipArchive([one]).toArray(), entry),
  rows("zlib.ZipEntry", "create", "RealIOError", entry),
  rows("zlib.ZipEntry", "content", "RealIOError", (_, one) => one.content(), entry),
  rows("zlib.ZipEntry", "contentIterator", "RealIOError", (_, one) => one.contentIterator().next(), entry),
  rows("zlib.ZipBuffer", "add", "RealIOError", (_, zip) => new zlib.ZipBuffer(zip).add("b", Buffer.alloc(1000)), zipped),
  rows("zlib.ZipBuffer", "toBuffer", "virtual", (_, zip) => new zlib.ZipBuffer(zip).toBuffer(), zipped),
  rows("zlib.ZipFile", "open", "RealIOError", () => zlib.ZipFile.open(missing)),
  rows("zlib.ZipFile", "add", "RealIOError", (_, { zip }) => zip.add("b", bytes()), zipFile),
  rows("zlib.ZipFile", "addEntry", "RealIOError", (_, { zip, other }) => zip.addEntry(other), zipFile),
  rows("zlib.ZipFile", "close delete", "RealIOError", (name, { zip }) => zip[name]("a"), zipFile),
  rows("zlib.ZipFile", "get", "virtual", (_, { zip }) => zip.get("a"), zipFile),
  rows("zlib.ZipFile", "stream", "RealIOError", async (_, { zip }) => (await zip.stream("a")).toArray(), zipFile),
  // Only macOS has these.
  fs.lchmod ? rows("fs", "lchmod", "RealIOError", (name) => calledBack(fs, name, missing, 0o644)) : [],
  fs.lchmod ? rows("fs/promises", "lchmod", "RealIOError", () => fs.promises.lchmod(missing, 0o644)) : [],
].flat();

/** Returns a signal that is aborted after the tests. */
function ended(): AbortSignal {
  return leftOpen.adopt(new AbortController(), (each) => each.abort()).signal;
}
