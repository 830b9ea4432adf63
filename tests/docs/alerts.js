// Generates the manual's list of alerts from the annotations of the rules.
import assert from 'node:assert/strict';
import { relative } from 'node:path';

import { parse } from 'yaml';

import { page } from './markdown.js';
import { captures, prose, read, slug } from './pages.js';

export const RULES = 'cluster-config/deploy/monitoring/florin-alerts.yml';
export const ALERTS_PAGE = 'docs/monitoring/alerts.md';

/** @typedef {{ cause: string, first_step: string, next_steps?: string, see?: string, runbook: string }} Annotations */
/** @typedef {{ alert: string, labels: { severity: string }, annotations: Annotations }} Rule */

/**
 * A link that has the title of its target.
 * @param {string} address from the repository's root, perhaps with an anchor
 */
function link(address) {
  const [path, anchor] = address.split('#');
  const title = captures(prose(path), /^#+ (.*)/gm).find((heading) => !anchor || slug(heading) === anchor);
  assert.ok(title, `${RULES} cites ${address}, which does not exist`);
  return `[${title}](${relative('docs/monitoring', address)})`;
}

/** @param {Rule} rule */
function describe({ alert, labels: { severity }, annotations: { cause, first_step: firstStep, next_steps: nextSteps, runbook } }) {
  assert.ok(cause && firstStep, `${alert} needs the annotations cause and first_step`);
  assert.equal(runbook, `${ALERTS_PAGE}#${slug(alert)}`);
  return [`**${severity === 'page' ? 'Page' : 'Warning'}.** ${cause}`, '', `- First step: ${firstStep}`, ...(nextSteps ? [`- ${nextSteps}`] : [])].join('\n');
}

/** @param {[string, Rule[]]} entry an alert's name, and its rule for each severity */
function section([name, rules]) {
  const links = [...new Set(rules.flatMap(({ annotations }) => annotations.see?.split(' ') ?? []))].map(link);
  const pageFirst = rules.toSorted((a, b) => a.labels.severity.localeCompare(b.labels.severity));
  return [`## ${name}`, ...pageFirst.map(describe), ...(links.length > 0 ? [`See: ${links.join(' · ')}`] : [])].join('\n\n');
}

export function alertsPage() {
  /** @type {Rule[]} */
  const rules = parse(read(RULES)).groups.flatMap((/** @type {{ rules: Rule[] }} */ group) => group.rules).filter((/** @type {Rule} */ rule) => rule.alert);
  return page(
    'Alerts',
    RULES,
    'A page needs action now, and a warning can wait for working hours. Each notification has the text below in its annotations\n' +
      '`cause`, `first_step`, `next_steps` and `see`. [Monitoring](README.md) shows how to load the rules.\n\n' +
      'For any alert about a node or a cluster, also run `florinctl cluster status`, and read the last lines of the affected node\'s log.',
    ...[...Map.groupBy(rules, ({ alert }) => alert)].sort(([a], [b]) => a.localeCompare(b, 'en')).map(section),
  );
}
