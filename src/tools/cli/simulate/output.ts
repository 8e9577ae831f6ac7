/** What both forms of `simulate` need for their output. */

import type { Terminal } from "../terminal.ts";

/** Progress goes to `err`. */
export type Output = Pick<Terminal, "out" | "err" | "isTerminal" | "interrupted">;

/** The command as the user types it, in a clone or with the installed package. */
export const COMMAND: string = import.meta.url.endsWith(".ts")
  ? "npm run simulate --"
  : "npx goroutine-kit simulate";
