// A short soak test of queues on NATS. `npm run soak:nats` runs it for longer and with a cluster.

import { expect, it } from "vitest";
import { seeded } from "../../workers/soak/soak.ts";
import { natsServer } from "./server.ts";
import { soak } from "./soak.ts";

// Windows cannot suspend a process.
it.skipIf(natsServer === null || process.platform === "win32")(
  "a queue on NATS loses no acknowledged value when servers and receivers are killed",
  async () => {
    const account = await soak({ values: 3000, replicas: 1, faults: 6, random: seeded(2) });
    expect(Object.keys(account.faults).length).toBe(3);
    expect(account.stored).toBeGreaterThanOrEqual(3000);
    expect(account).toMatchObject({ lost: 0, left: 0, crashed: 0 });
  },
);
