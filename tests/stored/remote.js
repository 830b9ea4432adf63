// The archiver of the fixture 1.2.0/lost. It uploads from the folder `archive` to the folder `remote`.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { run } from '../e2e/support/util.js';

export const RCLONE_CONFIG = '[offsite]\ntype = alias\nremote = remote\n';

/** Runs once in `folder`. The archiver notes its settings, so they name no absolute path. */
export function archiveAndUpload(florinctl, env, folder) {
  const recipient = readFileSync(join(folder, 'archive.pub'), 'utf8');
  const args = ['archive', 'archive', '--recipient', recipient, '--base-every', '7d', '--upload-command', 'rclone copyto {file} offsite:{name}'];
  return run(florinctl, args, { cwd: folder, env: { ...env, RCLONE_CONFIG: join(folder, 'rclone.conf') } });
}
