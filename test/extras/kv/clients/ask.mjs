// Like ask.py, with fetch, which takes its authority from NODE_EXTRA_CA_CERTS when the process starts.

import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";

const [method, url, , framing, ...lines] = process.argv.slice(2);
const bytes = await buffer(process.stdin);
const whole = bytes.length > 0 ? bytes : null;
const response = await fetch(url, {
  method,
  headers: lines.map((line) => line.split(": ")),
  body: framing === "chunked" ? Readable.toWeb(Readable.from([bytes])) : whole,
  duplex: "half",
});
process.stdout.write(`${await response.text()}${response.status}`, () => process.exit());
