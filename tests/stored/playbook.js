// Runs the workstation's part of a playbook. Tasks that read or change a host are left out, and
// variables stand for their results. The recorder uses this with old collections, the test with today's.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { run } from '../e2e/support/util.js';

export const PYTHON = '/usr/bin/python3';
const YAML_TO_JSON = 'import json, sys, yaml; json.dump(yaml.safe_load(open(sys.argv[1])), sys.stdout)';

/** What the module host_facts finds on a host without Florin. */
export const BARE_HOST = {
  packages: [], version: '', outdated: false, settings: {}, cluster_id: '', node_id: 0, data: false, active: false,
  archiver: { configured: false, uploads: false, public_keys: [] },
};

const flatten = (tasks) => tasks.flatMap((task) => [task, ...flatten(task.block ?? [])]);

export class Collection {
  dir = mkdtempSync(join(tmpdir(), 'florin-collection.'));
  #tasks = join(this.dir, 'ansible_collections/florin/cluster/roles/deployment/tasks');

  /** Copies the collection of the source tree `tree`. Its tasks get the florinctl in the folder `programs`. */
  constructor(tree, programs) {
    mkdirSync(join(this.dir, 'ansible_collections/florin'), { recursive: true });
    execFileSync('cp', ['-RL', join(tree, 'cluster-config/deploy/ansible'), join(this.dir, 'ansible_collections/florin/cluster')]);
    this.env = { PATH: `${programs}:${process.env.PATH}`, HOME: this.dir, LC_ALL: 'C.UTF-8', ANSIBLE_COLLECTIONS_PATH: this.dir };
  }

  remove() {
    rmSync(this.dir, { recursive: true });
  }

  /** The named tasks of one of the role's files, or all of its tasks. */
  tasks(file, ...names) {
    const all = JSON.parse(execFileSync(PYTHON, ['-c', YAML_TO_JSON, join(this.#tasks, `${file}.yml`)]));
    const named = (name) => flatten(all).find((task) => task.name === name) ?? assert.fail(`${file}.yml has no task "${name}"`);
    return names.length > 0 ? names.map(named) : all;
  }

  /** The tasks with which every playbook but the drill gets its plan. */
  planning() {
    return this.tasks('main', 'Describe each host', 'Check the inventory', 'Ask florinctl for a plan');
  }

  /**
   * Runs plays, each `{ hosts, tasks }`, with the file `inventory` in the folder `site`. Resolves to
   * the result of the module `plan`, or to `{ failure }` with Ansible's output.
   */
  async play(site, plays, variables) {
    const write = (path, value) => (writeFileSync(path, JSON.stringify(value)), path);
    const result = join(this.dir, 'planned.json');
    const keep = { copy: { dest: result, content: '{{ planned | to_json }}' }, run_once: true };
    const book = plays.map(({ tasks, ...play }, i) => {
      write(join(this.#tasks, `chosen${i}.yml`), i === plays.length - 1 ? [...tasks, keep] : tasks);
      const role = { include_role: { name: 'florin.cluster.deployment', tasks_from: `chosen${i}` } };
      return { ...play, gather_facts: false, any_errors_fatal: true, tasks: [role] };
    });
    const extra = write(join(this.dir, 'variables.json'), { ansible_connection: 'local', ansible_python_interpreter: PYTHON, ...variables });
    const args = ['-i', 'inventory', '-e', `@${extra}`, write(join(this.dir, 'play.json'), book)];
    const { code, stdout, stderr } = await run('ansible-playbook', args, { cwd: site, env: this.env });
    return code === 0 ? JSON.parse(readFileSync(result, 'utf8')) : { failure: `${code}: ${stdout}${stderr}` };
  }
}
