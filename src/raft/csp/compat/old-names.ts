/** The names that earlier releases exported. */

import type { RaftNode } from "../../node/node.ts";
import type { NodeOptions } from "../../node/options.ts";
import { newNode } from "../node.ts";

/**
 * Makes the same node as `newNode`.
 *
 * @deprecated Use `newNode`.
 */
export function newGeneratorNode<Answer>(options: NodeOptions<Answer>): RaftNode<Answer> {
  return newNode(options);
}
