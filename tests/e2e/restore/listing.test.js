// How the playbook restore lists a remote, on which an expiry has left empty directories.
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';

import { ROOT } from '../support/cluster.js';
import { run } from '../support/util.js';

// The real Restorer, except that it runs rclone as the test's user, and counts the calls.
const LIST = `
import json, subprocess, sys
from module_utils.restorer import Restorer

class Counting(Restorer):
    def __init__(self):
        self.request, self.calls = {"remote": sys.argv[1]}, 0

    def run(self, activity, *command):
        self.calls += 1
        return subprocess.check_output(command, text=True), []

restorer = Counting()
print(json.dumps({"ends": restorer.list_remote()[1], "calls": restorer.calls}))
`;

/** Lists a remote with these paths below shard-home. A directory's path ends in a slash. */
async function list(t, paths) {
  const remote = fs.mkdtempSync(join(tmpdir(), 'florin-listing.'));
  t.after(() => fs.rmSync(remote, { recursive: true }));
  for (const path of paths.map((each) => join(remote, 'shard-home', each))) {
    fs.mkdirSync(path.endsWith('/') ? path : dirname(path), { recursive: true });
    if (!path.endsWith('/')) fs.writeFileSync(path, 'x');
  }
  const env = { PATH: process.env.PATH, RCLONE_CONFIG: '/dev/null', PYTHONPATH: join(ROOT, 'cluster-config/deploy/ansible/plugins') };
  const { code, stdout, stderr } = await run('/usr/bin/python3', ['-B', '-c', LIST, remote], { env });
  assert.equal(code, 0, stderr);
  return JSON.parse(stdout);
}

const [expired, live, interrupted, baseless] = [1, 2, 3, 4].map((day) => `2027010${day}T000000.000Z-c`);

test("two calls of rclone find every history's end", async (t) => {
  const found = await list(t, [
    ...Array.from({ length: 20 }, (_, i) => `${expired}/log/${i + 1}/`),
    ...['base/9-1-1.zst', 'log/1/', 'log/8/8-8.zst', 'log/9/9-9.zst', 'log/10/10-12.zst'].map((path) => `${live}/${path}`),
    ...['base/20-1-1.zst.age', 'log/20/20-25.zst.age', 'log/26/'].map((path) => `${interrupted}/${path}`),
    `${baseless}/log/30/30-31.zst`,
  ]);
  assert.deepEqual(found, { ends: { [`home/${live}`]: 12, [`home/${interrupted}`]: 25, [`home/${baseless}`]: 31 }, calls: 2 });
});

test('a history without segments ends at its base backup', async (t) => {
  assert.deepEqual(await list(t, [`${live}/base/9-1-1.zst`]), { ends: { [`home/${live}`]: 9 }, calls: 1 });
});
