// The facades (see facades.ts) for a release's commands. The release's tests call each command as a function, but those
// functions are not public. So each facade starts the installed package's program instead, and forwards the arguments,
// environment, width, output, interruption and exit status.

/** A module beside the facades. */
export const commandModule = `
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, realpathSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

const manifest = createRequire(import.meta.url).resolve("goroutine-kit/package.json");
const program = join(manifest, "..", JSON.parse(readFileSync(manifest, "utf8")).bin["goroutine-kit"]);

export async function run(args: readonly string[], output: any, environment?: any, stop?: AbortSignal): Promise<number> {
  const width = output.width && { COLUMNS: String(output.width) };
  const child = spawn(process.execPath, [program, ...args], { env: { ...process.env, ...width, ...environment } });
  const interrupt = () => child.kill("SIGINT");
  const interruptOn = (signal?: AbortSignal) =>
    signal?.aborted ? interrupt() : signal?.addEventListener("abort", interrupt);
  interruptOn(output.interrupted);
  child.stderr.setEncoding("utf8").on("data", output.err);
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    // The function starts a node even if it is told to stop at once.
    if (text.includes(": ready")) interruptOn(stop);
    output.out(text);
  });
  return (await once(child, "close"))[0];
}

/** Turns this process into the installed program, if it was started with the module \`url\`. */
export async function runIfMain(url: string): Promise<void> {
  if (url !== pathToFileURL(realpathSync(process.argv[1] ?? ".")).href) return;
  process.argv[1] = program;
  await import(pathToFileURL(program).href);
}
`;

/** The code of each command's function, by its module in the folder `cli` and its name. `$command` is the module above. */
export const commandFacades: ReadonlyMap<string, string> = new Map([
  ["main.ts main", `${facade("main")}\nawait $command.runIfMain(import.meta.url);`],
  ["compare.ts compare", facade("compare", "compare")],
  ["examples.ts examples", facade("examples", "examples")],
  ["metrics.ts metrics", facade("metrics", "metrics")],
  ["simulate.ts simulate", facade("simulate", "simulate")],
  ["raft/backup.ts backup", facade("backup", "raft", "backup")],
  ["raft/restore.ts restore", facade("restore", "raft", "restore")],
  [
    "raft/serve.ts serve",
    `export const serve = (args: any, output: any, stop: any, environment?: any) =>
      $command.run(["raft", "serve", ...args], output, environment, stop);`,
  ],
]);

function facade(name: string, ...words: readonly string[]): string {
  return `export const ${name} = (args: any, output: any, environment?: any) =>
    $command.run([...${JSON.stringify(words)}, ...args], output, environment);`;
}
