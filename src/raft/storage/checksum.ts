/**
 * CRC-32C (Castagnoli, RFC 3720 appendix B.4), which detects every burst of up to 32 flipped bits. Node
 * has only the plain CRC-32. This code takes eight bytes at a time ("slicing-by-8").
 */

/** Entry `256 * n + byte` is the checksum of that byte followed by n zeros. */
const table = new Int32Array(8 * 256);
for (let at = 0; at < table.length; at++) {
  let crc = at < 256 ? at : (table[at - 256] as number);
  for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ 0x82f63b78 : crc >>> 1;
  table[at] = crc;
}

/**
 * Returns the checksum of `bytes`. If `before` is the checksum of preceding bytes, the result covers both.
 */
export function crc32c(bytes: Uint8Array, before = 0): number {
  let crc = ~before;
  let at = 0;
  // Creating a DataView pays off only for longer inputs.
  if (bytes.length >= 128) {
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    for (const last = bytes.length - 8; at <= last; at += 8) {
      const low = crc ^ view.getInt32(at, true);
      const high = view.getInt32(at + 4, true);
      crc =
        (table[0x700 + (low & 0xff)] as number) ^
        (table[0x600 + ((low >>> 8) & 0xff)] as number) ^
        (table[0x500 + ((low >>> 16) & 0xff)] as number) ^
        (table[0x400 + (low >>> 24)] as number) ^
        (table[0x300 + (high & 0xff)] as number) ^
        (table[0x200 + ((high >>> 8) & 0xff)] as number) ^
        (table[0x100 + ((high >>> 16) & 0xff)] as number) ^
        (table[high >>> 24] as number);
    }
  }
  for (; at < bytes.length; at++)
    crc = (crc >>> 8) ^ (table[(crc ^ (bytes[at] as number)) & 0xff] as number);
  return ~crc >>> 0;
}
