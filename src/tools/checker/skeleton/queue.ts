/**
 * The Python Raft in the channel style as a single file. raft_queue.py inherits its rules from raft.py, but a skeleton
 * must have gaps in their place, so its node is merged into a copy of raft.py.
 *
 * Invariant: a part that either file no longer has is an error.
 */

export function mergeQueueRaft(withLock: string, withQueue: string): string {
  const take = (pattern: RegExp): string => find("raft_queue.py", withQueue, pattern);
  const method = (name: string) =>
    new RegExp(`^    def ${name}\\(.*\\n(?:\\n*        .*\\n)+\\n`, "m");
  const replacements: readonly (readonly [RegExp, string])[] = [
    [
      /^""".*?"""/s,
      `"""A node is one thread that owns its state, so it needs no
lock. Messages, clients and the stop signal all reach it
through one queue."""`,
    ],
    [/Condition, Lock, /, ""],
    [/^(?=def election_timeout)/m, take(/^@dataclass\nclass Proposal:.*?\n\n\n/ms)],
    [/^ +self\.inbox: .*?Condition\(self\.lock\)\n/ms, take(/^ +self\.inbox: .*\n.*\n/m)],
    [/The lock guards these/, "Only the node's thread changes these"],
    [method("stop"), take(method("stop"))],
    [/^ +# The sender holds its own lock.*\n.*\n/m, ""],
    [method("receive"), take(method("run"))],
    [method("keep_time"), ""],
    [method("reset_timer"), take(method("reset_timer"))],
    [method("propose"), take(method("propose"))],
    [/run with the lock held\.\n\n/, `run on the node's thread.\n\n${take(method("on_proposal"))}`],
  ];
  return replacements.reduce((source, [pattern, text]) => {
    find("raft.py", source, pattern);
    return source.replace(pattern, () => text);
  }, withLock);
}

function find(file: string, source: string, pattern: RegExp): string {
  const [found] = pattern.exec(source) ?? [];
  if (found === undefined) throw new Error(`${file} lacks ${pattern}, which its skeleton needs`);
  return found;
}
