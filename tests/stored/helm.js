// Renders a chart with the Helm that `make kubernetes-tools` installs. It needs no cluster.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';

import { BUILD } from '../e2e/support/cluster.js';
import { run } from '../e2e/support/util.js';
import { PYTHON } from './playbook.js';

export const HELM = join(BUILD, 'kubernetes/conda/bin/helm');
const DOCUMENTS_TO_JSON = 'import json, sys, yaml; json.dump([each for each in yaml.safe_load_all(sys.stdin) if each], sys.stdout)';

/** Resolves to the objects by "KIND/NAME". */
export async function renderChart(chart, values, ...options) {
  const { code, stdout, stderr } = await run(HELM, ['template', 'florin', chart, '-f', values, ...options]);
  assert.equal(code, 0, `helm: ${stderr}`);
  const objects = JSON.parse(execFileSync(PYTHON, ['-c', DOCUMENTS_TO_JSON], { input: stdout }));
  return Object.fromEntries(objects.map((object) => [`${object.kind}/${object.metadata.name}`, object]));
}
