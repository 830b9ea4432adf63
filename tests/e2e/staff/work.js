// Staff's requests, each as the API, florinctl and the console make it, and the first two as interfaces.
import assert from 'node:assert/strict';

import { unique } from './desk.js';

/**
 * @typedef {object} Work
 * @property {string} path Below /v1.
 * @property {object} body
 * @property {string[]} command Of florinctl.
 * @property {{page: [string, object], button: string, form: object}} screen
 */

const reason = 'Ticket 4711';
const WHY = ['--reason', reason];
const Reason = reason;

/** Each call makes a new request. Bets and wins are the provider demo's, withdrawals the gateway bank's. */
export const WORK = {
  correction: (player, amount, id = unique('c')) => ({
    path: 'corrections',
    body: { id, player, currency: 'EUR', amount, reason },
    command: ['correction', 'add', ...WHY, id, player, 'EUR', amount],
    screen: {
      page: ['player', { id: player }],
      button: 'Post correction',
      form: { Amount: amount.replace('-', ''), Direction: amount.startsWith('-') ? 'debit' : 'credit', Reason },
    },
  }),
  /** With `total`, `amount` is the rest of that win. */
  settle: (player, round, amount, total, id = unique('s')) => ({
    path: `rounds/${round}/settle`,
    body: { id, player, provider: 'demo', currency: 'EUR', amount, total_win: total, reason },
    command: ['round', 'settle', id, round, 'EUR', amount, '--provider', 'demo', '--player', player, ...total ? ['--total-win', total] : [], ...WHY],
    screen: { page: ['round', { id: round, provider: 'demo', player }], button: 'Pay missing win', form: { 'Total win': total ?? amount, Reason } },
  }),
  release: (player, id) => ({
    path: `wins/${id}/release`,
    body: { provider: 'demo', reason },
    command: ['held-win', 'release', id, '--provider', 'demo', ...WHY],
    screen: { page: ['transaction', { id, provider: 'demo', player }], button: 'Release win', form: { Reason } },
  }),
  voidBet: (player, id) => ({
    path: `transactions/${id}/void`,
    body: { provider: 'demo', reason },
    command: ['transaction', 'void', id, '--provider', 'demo', ...WHY],
    screen: { page: ['transaction', { id, provider: 'demo', player }], button: 'Void bet', form: { Reason } },
  }),
  ...Object.fromEntries([['confirm', 'Confirm withdrawal'], ['cancel', 'Cancel withdrawal']].map(([verb, button]) => [verb, (player, id) => ({
    path: `withdrawals/${id}/${verb}`,
    body: { gateway: 'bank', reason },
    command: ['withdrawal', verb, id, '--gateway', 'bank', ...WHY],
    screen: { page: ['transaction', { id, gateway: 'bank', player }], button, form: { Reason } },
  })])),
  assign: (player, id) => ({
    path: `unallocated/${id}/assign`,
    body: { gateway: 'cards', player, reason },
    command: ['unallocated', 'assign', 'cards', id, player, ...WHY],
    screen: { page: ['unallocated', { id, gateway: 'cards' }], button: 'Assign', form: { Player: player, Reason } },
  }),
  approve: (id) => ({
    path: `approvals/${id}/approve`,
    body: { reason },
    command: ['approval', 'approve', id, ...WHY],
    screen: { page: ['approval', { id }], button: 'Approve', form: { Reason } },
  }),
};

/**
 * @typedef {object} Attempt
 * @property {'booked' | 'stopped' | 'waiting' | 'refused'} outcome
 * @property {any} body The response.
 */

const outcomeOf = (body) => {
  if (body.code === 'notices') return 'stopped';
  if (body.status === 'pending' && !body.dry_run) return 'waiting';
  return body.title ? 'refused' : 'booked';
};

const EXIT_CODES = { booked: [0], stopped: [7], waiting: [6], refused: [1, 2] };

/** @type {Record<string, (cluster: any, who: string, work: Work, more?: {seen?: string, dry_run?: boolean, since_seq?: number}) => Promise<Attempt>>} */
export const SEND = {
  async api(cluster, who, { path, body }, more = {}) {
    const response = await cluster.request(who, 'POST', `/v1/${path}`, { ...body, seen: '', ...more });
    return { outcome: outcomeOf(response.body), body: response.body };
  },
  /** It has no view, so since_seq is left out. */
  async florinctl(cluster, who, { command }, { seen, dry_run: isDry } = {}) {
    const key = cluster.write(`${who}.credential`, cluster.keys[who]);
    const { code, stdout, stderr } =
      await cluster.ctl('--json', '--key-file', key, ...command, ...seen ? ['--seen', seen] : [], ...isDry ? ['--dry-run'] : []);
    assert.match(stdout, /^{/, stderr);
    const body = JSON.parse(stdout);
    assert.ok(EXIT_CODES[outcomeOf(body)].includes(code), `exit code ${code}: ${stderr}`);
    for (const { text } of body.notices ?? []) assert.ok(stderr.includes(text), stderr);
    return { outcome: outcomeOf(body), body };
  },
};
