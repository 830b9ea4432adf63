// Writes src/schema.ts. The description is loose for the sake of clients that validate responses or
// fill unset fields. This client does neither, so its types are exact.
import { readFileSync, writeFileSync } from 'node:fs';

import openapiTS, { astToString } from 'openapi-typescript';
import { parse } from 'yaml';

const CLEARED_BY_NULL = ['Scopes', 'Allowance'];

/**
 * @param {unknown} name
 * @param {any} node any value of the description
 * @returns {unknown} its replacement
 */
function exact(name, node) {
  if (node?.['x-florin-one-of']) return { description: node.description, oneOf: node['x-florin-one-of'] };
  if (node?.['x-extensible-enum']) node.enum = node['x-extensible-enum'];
  if (['array', 'object'].includes(node?.type) && !CLEARED_BY_NULL.includes(String(name))) delete node.nullable;
  // Released programs may read the amount as `string | null`.
  if (name === 'LimitChange') node.required.push('amount');
  return node;
}

const description = parse(readFileSync('../../openapi.yaml', 'utf8'), exact);
writeFileSync('src/schema.ts', astToString(await openapiTS(description)));
