// Each target has its own default for TIME.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { run } from './support/util.js';

const EXPECTED = { jepsen: /TIME=600 jepsen/, fuzz: /TIME=60 FUZZ/, 'bench-shards': / 12 5$/m };

for (const [target, command] of Object.entries(EXPECTED)) {
  test(`make ${target} runs for its documented time`, async () => {
    const env = { PATH: process.env.PATH };
    const { stdout } = await run('make', ['--dry-run', '-r', 'MAKE=true', target], { env });
    assert.match(stdout, command);
  });
}
