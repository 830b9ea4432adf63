// The manual's upload command, against an S3 stand-in whose key cannot create buckets.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';

import { ROOT } from '../support/cluster.js';
import { run } from '../support/util.js';

test('the upload needs no right to create a bucket', async (t) => {
  const objects = new Map();
  const server = createServer(async (request, response) => {
    const body = await buffer(request);
    const path = request.url.split('?')[0];
    if (!/^\/florin\/./.test(path)) {
      response.writeHead(403).end('<Error><Code>AccessDenied</Code></Error>');
      return;
    }
    if (request.method === 'PUT') objects.set(path, body);
    const object = objects.get(path);
    if (!object) {
      response.writeHead(404).end();
      return;
    }
    response.setHeader('ETag', `"${createHash('md5').update(object).digest('hex')}"`);
    response.setHeader('Last-Modified', new Date().toUTCString());
    response.setHeader('Content-Length', request.method === 'HEAD' ? object.length : 0);
    response.end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());

  const manual = readFileSync(join(ROOT, 'docs/operating/archive.md'), 'utf8');
  const command = /--upload-command '(rclone [^']+)'/.exec(manual)[1];
  const env = {
    PATH: process.env.PATH,
    RCLONE_CONFIG: '/dev/null',
    RCLONE_CONFIG_OFFSITE_TYPE: 's3',
    RCLONE_CONFIG_OFFSITE_PROVIDER: 'Other',
    RCLONE_CONFIG_OFFSITE_ENDPOINT: `http://127.0.0.1:${server.address().port}`,
    RCLONE_CONFIG_OFFSITE_ACCESS_KEY_ID: 'archiver',
    RCLONE_CONFIG_OFFSITE_SECRET_ACCESS_KEY: 'secret',
    AWS_EC2_METADATA_DISABLED: 'true',
  };
  const line = command.replace('{file}', 'LICENSE').replace('{name}', 'shard-home/file');
  const { code, stderr } = await run('sh', ['-c', line], { env, cwd: ROOT });
  assert.equal(code, 0, stderr);
  assert.deepEqual(objects.get('/florin/shard-home/file'), readFileSync(join(ROOT, 'LICENSE')));
});
