/** The lock files of version 0.1, which hold the id of a process and its start time, in milliseconds of uptime. */

/** Reports whether the process that wrote `text` into a lock file is still running. */
export function isHeldByOlderVersion(text: string): boolean {
  const [id = 0, startedMs = 0] = text.split(" ").map(Number);
  const uptimeMs = Number(process.hrtime.bigint()) / 1e6;
  if (!(id > 0) || id === process.pid || startedMs > uptimeMs) return false;
  try {
    process.kill(id, 0);
    return true;
  } catch (error) {
    return (error as { code?: string }).code === "EPERM";
  }
}
