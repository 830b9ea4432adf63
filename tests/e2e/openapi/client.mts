// Places a batch through types generated from the OpenAPI document, without a cast.
// openapi.test.js generates schema.d.ts and compiles this file beside it.
import createClient from 'openapi-fetch';

import type { components, paths } from './schema.js';

type BatchItem = components['schemas']['BatchItem'];

const account = { player: 'alice', currency: 'EUR' };

// @ts-expect-error: a rollback needs `original`.
export const incomplete: components['schemas']['BatchRollback'] = { type: 'rollback', id: 'r0', ...account };

/** Returns each item's resulting balance or error code. */
export async function placeBatch(baseUrl: string, key: string): Promise<string[]> {
  const client = createClient<paths>({ baseUrl, headers: { Authorization: `Bearer ${key}` } });
  const transactions: BatchItem[] = [
    { type: 'bet', id: 'b1', ...account, amount: '10', round: 'spin' },
    { type: 'win', id: 'w1', ...account, amount: '4', round: 'spin' },
    { type: 'rollback', id: 'r1', ...account, original: 'w1' },
    { type: 'transaction', id: 't1', ...account, items: [{ type: 'bet', id: 'b2', amount: '1' }] },
    { type: 'round_close', id: 'c1', player: 'alice', round: 'spin' },
    { type: 'bet', id: 'b3', ...account, amount: '1000' },
  ];
  const { data, error } = await client.POST('/v1/batches', { body: { transactions } });
  if (error) throw new Error(error.title);
  return data.results.map((result) => (result.status === 200 && (result.transactions?.[0] ?? result).balance) || result.code);
}
