// Which apt source `make deps` takes libraft from. The real apt reads mirrors that are directories.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';

import { ROOT } from './support/cluster.js';
import { run } from './support/util.js';

const RELEASE = execFileSync('sh', ['-c', '. /etc/os-release && echo "$VERSION_CODENAME"'], { encoding: 'utf8' }).trim();
const BACKPORTS = RELEASE === 'trixie' ? 'trixie' : `${RELEASE}-backports`;
const FORMS = {
  list: (uri, suite, trusted) => `deb [trusted=${trusted}] ${uri} ${suite} contrib main # a comment\n`,
  sources: (uri, suite, trusted) => `Types: deb\nURIs: ${uri}\nSuites: ${suite} ${suite}-updates\nComponents: contrib main\nTrusted: ${trusted}\n`,
};

function write(path, text) {
  fs.mkdirSync(dirname(path), { recursive: true });
  fs.writeFileSync(path, text);
}

const sha256 = (text) => createHash('sha256').update(text).digest('hex');

/** Publishes an unsigned suite. In place of a package, each file has the suite's name. */
function publish(mirror, suite) {
  const stanzas = ['libraft-dev', 'libraft0'].map((name) => {
    const file = `pool/${suite}/${name}.deb`;
    write(join(mirror, file), suite);
    return `Package: ${name}\nVersion: 0.22.1-1\nArchitecture: amd64\nFilename: ${file}\nSize: ${suite.length}\nSHA256: ${sha256(suite)}\n`;
  });
  const [index, packages] = ['main/binary-amd64/Packages', stanzas.join('\n')];
  write(join(mirror, 'dists', suite, index), packages);
  write(join(mirror, 'dists', suite, 'Release'), `Suite: ${suite}\nDate: Mon, 01 Jan 2024 00:00:00 UTC\nSHA256:\n ${sha256(packages)} ${packages.length} ${index}\n`);
}

/** Runs the script on a machine whose first source is another vendor's, and whose mirror has `suites`. */
async function download(t, form, suites, trusted = 'yes') {
  const dir = fs.mkdtempSync(join(tmpdir(), 'florin-apt.'));
  t.after(() => fs.rmSync(dir, { recursive: true }));
  for (const suite of suites) publish(`${dir}/debian`, suite);
  write(`${dir}/etc/sources.list.d/a-vendor.${form}`, FORMS[form](`copy:${dir}/vendor`, 'stable', trusted));
  write(`${dir}/etc/sources.list.d/debian.${form}`, FORMS[form](`copy:${dir}/debian`, RELEASE, trusted));
  write(`${dir}/apt.conf`, `Dir::Etc "${dir}/etc"; APT::Architecture "amd64"; APT::Architectures { "amd64"; };\n`);
  fs.mkdirSync(`${dir}/out`);
  const result = await run(join(ROOT, 'cluster-config/tools/download-libraft.sh'), [`${dir}/out`, '-o', 'Acquire::Retries=0'], {
    env: { PATH: process.env.PATH, APT_CONFIG: `${dir}/apt.conf` },
  });
  return { ...result, got: fs.readdirSync(`${dir}/out`).map((name) => fs.readFileSync(`${dir}/out/${name}`, 'utf8')) };
}

for (const form of Object.keys(FORMS)) {
  test(`a .${form} file behind another vendor's gives the backports, or else trixie`, async (t) => {
    for (const suites of [[BACKPORTS, 'trixie'], ['trixie']]) {
      const { code, stdout, stderr, got } = await download(t, form, suites);
      assert.deepEqual([code, stdout, got], [0, `${suites[0]}\n`, [suites[0], suites[0]]], stderr);
    }
  });
}

test('a mirror that apt cannot verify gives nothing', async (t) => {
  const { code, stderr, got } = await download(t, 'list', ['trixie'], 'no');
  assert.deepEqual([code, got], [1, []]);
  assert.match(stderr, /is not signed[^]*Use a full Debian mirror/);
});
