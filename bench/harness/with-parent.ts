/**
 * Ends a Node process when its parent ends, even by SIGKILL. The parent loads this file with `--import`, and holds a pipe
 * to the standard input, which the system closes.
 */

process.stdin.on("close", () => process.kill(process.pid, "SIGKILL")).resume();
