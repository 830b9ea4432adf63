// Today's chart renders with the values of 0.5.0 in place of its own, as in `helm upgrade --reuse-values`.
import assert from 'node:assert/strict';
import { cpSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';

import { ROOT } from '../e2e/support/cluster.js';
import { unpack } from '../e2e/support/stored.js';
import { HELM, renderChart } from './helm.js';

const CHART = join(ROOT, 'cluster-config/deploy/kubernetes/chart');
// Kubernetes refuses an upgrade that changes one of these in a StatefulSet.
const IMMUTABLE = ['selector', 'serviceName', 'podManagementPolicy', 'volumeClaimTemplates'];

const skip = !existsSync(HELM) && 'needs the Helm of `make kubernetes-tools`';

test('0.5.0: the Helm values keep every object, and no field changes that Kubernetes fixes', { skip }, async (t) => {
  const dir = mkdtempSync(join(tmpdir(), 'florin-chart.'));
  t.after(() => rmSync(dir, { recursive: true }));
  const { objects: before } = unpack('0.5.0/helm', join(dir, 'stored'));
  cpSync(CHART, join(dir, 'chart'), { recursive: true });
  cpSync(join(dir, 'stored/values.yaml'), join(dir, 'chart/values.yaml'));
  const after = await renderChart(join(dir, 'chart'), join(dir, 'stored/my.yaml'));

  assert.deepEqual(Object.keys(before).filter((name) => !after[name]), []);
  const sets = Object.keys(before).filter((name) => name.startsWith('StatefulSet/'));
  assert.ok(sets.length >= 2);
  for (const name of sets) {
    for (const key of [...IMMUTABLE, 'replicas']) assert.deepEqual(after[name].spec[key], before[name].spec[key], `${key} of ${name}`);
  }
  // The changelog says that reused values get the liveness probe only with watchdogSeconds.
  assert.deepEqual(after, await renderChart(CHART, join(dir, 'stored/my.yaml'), '--set', 'watchdogSeconds=0'));
});
