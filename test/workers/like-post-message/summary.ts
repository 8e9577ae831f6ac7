// Describes a received value as text, so that arrivals on different threads can be compared. It uses the objects that it
// finds: it reads streams and files, and takes the message that waits on a port.

import type { FileHandle } from "node:fs/promises";

export async function summaryOf(value: unknown): Promise<string> {
  if (typeof value === "function") return "function";
  if (typeof value !== "object" || value === null)
    return Object.is(value, -0) ? "-0" : `${typeof value} ${String(value)}`;
  // A Buffer stays one, which is more than postMessage does.
  const name = Buffer.isBuffer(value) ? "Uint8Array" : value.constructor.name;
  return `${name}(${String(await contentOf(value))})`;
}

async function contentOf(value: object): Promise<unknown> {
  if (ArrayBuffer.isView(value))
    return `${value.buffer.constructor.name} ${digest(value.buffer, value.byteOffset, value.byteLength)}`;
  if (value instanceof ArrayBuffer) return digest(value, 0, value.byteLength);
  if (value instanceof Map || value instanceof Set) return summaryOf([...value]);
  if (value instanceof Error) return `${value.message} ${await summaryOf(value.cause)}`;
  if (value instanceof Date || value instanceof RegExp || value instanceof Number)
    return String(value);
  if (value instanceof Blob) return value.text();
  if (value instanceof ReadableStream) return drain(value);
  if (value instanceof WritableStream) return value.close();
  if (value instanceof TransformStream) return echo(value);
  if (value instanceof MessagePort) return firstMessage(value);
  if ("readFile" in value) return sizeOf(value as FileHandle);
  const entries = Object.entries(value).map(async ([key, inner]) => key + (await summaryOf(inner)));
  return (await Promise.all(entries)).join();
}

function digest(buffer: ArrayBufferLike, offset: number, length: number): string {
  const sum = new Uint8Array(buffer, offset, length).reduce((a, b) => (a * 31 + b) % 65_521, 0);
  return `${length} bytes, ${sum}`;
}

async function drain(stream: ReadableStream): Promise<string> {
  const chunks: unknown[] = [];
  for await (const chunk of stream) chunks.push(chunk);
  return chunks.join();
}

async function echo({ readable, writable }: TransformStream): Promise<string> {
  const writer = writable.getWriter();
  const [text] = await Promise.all([drain(readable), writer.write("echo"), writer.close()]);
  return text;
}

async function firstMessage(port: MessagePort): Promise<unknown> {
  const message = await new Promise((resolve) => {
    port.onmessage = ({ data }) => resolve(data);
  });
  port.close();
  return message;
}

async function sizeOf(file: FileHandle): Promise<number> {
  const { length } = await file.readFile();
  await file.close();
  return length;
}
