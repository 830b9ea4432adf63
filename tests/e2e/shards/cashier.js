// The payments of one new Stripe gateway, as Stripe, the platform and staff see them.
import assert from 'node:assert/strict';

import { allRows } from '../reports/support.js';
import { Stripe } from '../support/providers/stripe.js';

export async function openCashier(cluster, policies) {
  const stripe = await new Stripe(cluster).create({}, policies);
  const gateway = stripe.id;
  const post = async (path, fields) => {
    const body = { gateway, ...fields };
    const response = await cluster.request('platform', 'POST', `/v1/${path}`, body);
    return response.status < 300 ? 'ok' : response.body.code;
  };
  return {
    stripe,
    gateway,
    post,
    deposit: (id, player) => post('deposits', { id, player, currency: 'EUR', amount: '100' }),
    assign: (id, player) => post(`unallocated/${id}/assign`, { player }),
    read: (id) => cluster.ok('platform', 'GET', `/v1/unallocated/${id}?gateway=${gateway}`),

    async deliver(...events) {
      for (const event of events) assert.equal(await stripe.deliver(event), 200);
    },

    /** The balance less debt. */
    async net(player) {
      const { balances } = await cluster.ok('platform', 'GET', `/v1/players/${player}/balances`);
      return balances.reduce((sum, { balance, debt }) => sum + Number(balance) - Number(debt), 0);
    },

    /** The gateway's totals in the payments report. */
    async totals() {
      const period = { from: '2020-01-01', to: '2099-01-01' };
      const rows = await allRows(cluster.nodes[0], 'payments', { ...period, gateway });
      const sum = (column) => [column, rows.reduce((all, row) => all + Number(row[column]), 0)];
      return Object.fromEntries(['net', 'deposits', 'refunds', 'chargebacks', 'unallocated'].map(sum));
    },
  };
}
