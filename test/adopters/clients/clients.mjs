// Widespread clients, each with a server on loopback. `call` is answered at once, and `hang` never.

import { EventEmitter, once } from "node:events";
import { createServer } from "node:http";
import grpc from "@grpc/grpc-js";
import axios from "axios";
import OpenAI from "openai";

/** Emits "hanging" when a request of `hang` has arrived, and "closed" when its client has given it up. */
export const servers = new EventEmitter();

const web = createServer((request, response) => {
  request.resume();
  response.setHeader("content-type", "application/json");
  if (request.url.endsWith("/call")) return void response.end('{"id":"answer"}');
  response.on("close", () => servers.emit("closed"));
  // The first event of a stream.
  if (request.method === "POST") response.write('data: {"id":"first"}\n\n');
  else servers.emit("hanging");
});
await once(web.listen(0, "127.0.0.1"), "listening");
const baseURL = `http://127.0.0.1:${web.address().port}`;

const method = (name) => ({
  path: `/test.Service/${name}`,
  requestSerialize: Buffer.from,
  requestDeserialize: String,
  responseSerialize: Buffer.from,
  responseDeserialize: String,
});
const service = { call: method("call"), hang: method("hang") };
const rpcServer = new grpc.Server();
rpcServer.addService(service, {
  call: (_call, respond) => respond(null, "answer"),
  hang(call) {
    call.on("cancelled", () => servers.emit("closed"));
    servers.emit("hanging");
  },
});
const rpcPort = await new Promise((resolve, reject) =>
  rpcServer.bindAsync("127.0.0.1:0", grpc.ServerCredentials.createInsecure(), (error, port) =>
    error ? reject(error) : resolve(port),
  ),
);

const openai = new OpenAI({ baseURL, apiKey: "none", maxRetries: 0 });
const http = axios.create({ baseURL, proxy: false });
const rpc = new (grpc.makeGenericClientConstructor(service))(
  `127.0.0.1:${rpcPort}`,
  grpc.credentials.createInsecure(),
  { "grpc.enable_http_proxy": 0 },
);

/** The client takes no signal, so its users cancel a call from a listener. */
function callRpc(name, signal) {
  return new Promise((resolve, reject) => {
    const call = rpc[name]("request", (error, answer) => (error ? reject(error) : resolve(answer)));
    signal.addEventListener("abort", () => call.cancel(), { once: true });
  });
}

export const clients = {
  openai: {
    call: async (signal) => (await openai.models.retrieve("call", { signal })).id,
    hang: (signal) => openai.models.retrieve("hang", { signal }),
  },
  grpc: {
    call: (signal) => callRpc("call", signal),
    hang: (signal) => callRpc("hang", signal),
  },
  axios: {
    call: async (signal) => (await http.get("/call", { signal })).data.id,
    hang: (signal) => http.get("/hang", { signal }),
  },
};

/** Returns a stream of openai that has one event and never ends. */
export function openStream(signal) {
  return openai.chat.completions.create({ model: "any", messages: [], stream: true }, { signal });
}

export function close() {
  rpc.close();
  rpcServer.forceShutdown();
  web.close().closeAllConnections();
}
