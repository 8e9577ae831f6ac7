// The virtual time that a cluster takes to recover from a lost append or a lost leader.

import { describe, expect, it } from "vitest";
import { now } from "../../../src/csp/time/index.ts";
import { sleep } from "../../../src/index.ts";
import { RemovedError } from "../../../src/raft/rules/index.ts";
import { MemoryDisk, MemoryStorage } from "../../../src/raft/storage/index.ts";
import { simulate } from "../abandoning.ts";
import { bothRafts } from "../both-rafts.ts";
import { altered, HEARTBEAT_MS, leaderOf, startTrio } from "./trio.ts";

const command = Uint8Array.of(1);

describe.each(bothRafts)("a cluster in %s", (_name, newNode) => {
  it.each(["append", "appendAccepted"])("repairs a lost %s at the next heartbeat", (kind) =>
    simulate(1, async () => {
      let toLose = 0;
      const { leader } = await startTrio(newNode, (_id, endpoint) => ({
        transport: altered(endpoint, (message) =>
          message.kind === kind && toLose-- > 0 ? null : message,
        ),
      }));
      for (let phaseMs = 0; phaseMs < HEARTBEAT_MS; phaseMs += 7) {
        await sleep(phaseMs);
        await leader.propose(command);
        toLose = 2;
        const sentMs = now();
        await leader.propose(command);
        // Three round trips follow: the heartbeat, an empty append, and the entry.
        expect(now() - sentMs).toBeLessThanOrEqual(HEARTBEAT_MS + 6);
      }
    }),
  );

  it("does not mistake slow disks for lost appends", () =>
    simulate(1, async () => {
      let emptyAppends = 0;
      const { leader } = await startTrio(newNode, (_id, endpoint) => ({
        storage: new MemoryStorage(new MemoryDisk(), () => sleep(20.3)),
        transport: altered(endpoint, (message) => {
          if (message.kind === "append" && message.entries.length === 0) emptyAppends++;
          return message;
        }),
      }));
      for (let count = 0; count < 20; count++) await leader.propose(command);
      expect(emptyAppends).toBe(0);
    }));

  it.each([0, 1_000])(
    "draws new election timeouts for a term whose leader lasts %i ms",
    (lastsMs) =>
      simulate(1, async () => {
        const { leader, followers } = await startTrio(newNode, (id) => {
          const first = [id === 1 ? 0 : 0.99];
          return { random: () => first.pop() ?? id * 0.03 };
        });
        await sleep(lastsMs);
        await leader.propose(command);
        await leader.stop();
        const stoppedMs = now();
        await leaderOf(followers);
        expect(now() - stoppedMs).toBeLessThan(175);
      }),
  );

  it("elects leaders and tells a removed node without pre-votes", () =>
    simulate(1, async () => {
      const kinds = new Set<string>();
      const { leader, followers } = await startTrio(newNode, (_id, endpoint) => ({
        limits: { preVote: false },
        transport: altered(endpoint, (message) => {
          kinds.add(message.kind);
          return message;
        }),
      }));
      kinds.clear(); // only a blank node asks for pre-votes all the same
      await leader.propose(command);
      await leader.changeMembership([{ kind: "remove", node: followers[0].id }]);
      await expect(Promise.race([followers[0].ended(), sleep(1_000)])).rejects.toThrow(
        RemovedError,
      );
      expect(kinds).not.toContain("preVote");
    }));
});
