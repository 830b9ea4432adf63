// Alters a command in a node's Raft log, and corrects the checksums.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

function crc32c(bytes) {
  let crc = ~0;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0x82f63b78 : 0);
  }
  return ~crc >>> 0;
}

/** Overwrites the start of the last `id` in a stopped node's log. Returns the entry's index. */
export function patchLog(node, id, text) {
  const dir = join(node.dataDir, 'raft');
  const name = readdirSync(dir).find((file) => readFileSync(join(dir, file)).includes(id));
  const data = readFileSync(join(dir, name));
  const record = data.lastIndexOf('FLrc', data.lastIndexOf(id));
  data.write(text, data.lastIndexOf(id));
  const payload = data.subarray(record + 48, record + 48 + data.readUInt32LE(record + 4));
  data.writeUInt32LE(crc32c(payload), record + 40);
  data.writeUInt32LE(crc32c(data.subarray(record, record + 44)), record + 44);
  writeFileSync(join(dir, name), data);
  return Number(data.readBigUInt64LE(record + 8));
}
