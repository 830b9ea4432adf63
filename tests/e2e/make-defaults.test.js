// Each target has its own default for TIME.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { run } from './support/util.js';

const EXPECTED = { jepsen: /TIME=600 jepsen/, fuzz: /TIME=60 FUZZ/, 'bench-shards': / 10 6 5$/m };

for (const [target, command] of Object.entries(EXPECTED)) {
  test(`make ${target} runs for its documented time`, async () => {
    // Without SHLVL, each of make's shells would read ~/.bashrc.
    const env = { PATH: process.env.PATH, SHLVL: '1' };
    const { stdout } = await run('make', ['--dry-run', 'MAKE=true', target], { env });
    assert.match(stdout, command);
  });
}
