// A server that fails to start frees its ports and its directory, so that the same process can try again.

import { once } from "node:events";
import { createServer } from "node:net";
import { describe, expect, it, vi } from "vitest";
import { KvServer } from "../../../src/extras/kv/server/server.ts";
import { DiskStorage, nodeDirectory } from "../../../src/raft/storage/index.ts";
import { freePorts } from "../../free-ports.ts";
import { bothRafts } from "../../raft/both-rafts.ts";
import { folderWith } from "../../temporary-folder.ts";

const host = "127.0.0.1";

describe.each(bothRafts)("a server in %s", (_name, makeNode) => {
  it("can be restarted after each way in which a start fails", async () => {
    const folder = folderWith({});
    const [raftPort = 0, httpPort = 0] = await freePorts(2);
    const newStorage = () => new DiskStorage(nodeDirectory(folder));
    const listen = { host, port: raftPort };
    const newServer = (storage = newStorage()) =>
      new KvServer({
        id: 1,
        makeNode,
        storage,
        listen,
        http: { host, port: httpPort },
        peers: new Map([[1, listen]]),
        membership: "founder",
      });
    const startAndStop = async (server = newServer()) => {
      await server.start();
      await server.stop();
    };

    for (const port of [raftPort, httpPort]) {
      const squatter = createServer();
      await once(squatter.listen(port, host), "listening");
      await expect(newServer().start()).rejects.toThrow("EADDRINUSE");
      await once(squatter.close(), "close");
      await startAndStop();
    }
    for (const step of ["load", "readChunk"] as const) {
      const storage = newStorage();
      vi.spyOn(storage, step).mockRejectedValue(new Error("as planned"));
      await expect(newServer(storage).start()).rejects.toThrow("as planned");
      await startAndStop();
    }
  });
});
