// Prints the milliseconds of some small writes with their syncs, as JSON: node time-syncs.js COUNT
import { fdatasyncSync, mkdtempSync, openSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const folder = mkdtempSync(join(tmpdir(), 'florin-syncs.'));
const file = openSync(join(folder, 'probe'), 'w');
const times = Array.from({ length: Number(process.argv[2]) }, () => {
  const began = performance.now();
  writeSync(file, 'probe', 0);
  fdatasyncSync(file);
  return performance.now() - began;
});
rmSync(folder, { recursive: true });
console.log(JSON.stringify(times));
