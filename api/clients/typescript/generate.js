// Writes src/schema.ts. The description is loose for the sake of clients that validate responses or
// fill unset fields. This client does neither, so its types are exact.
import { readFileSync, writeFileSync } from 'node:fs';

import openapiTS, { astToString } from 'openapi-typescript';
import { parse } from 'yaml';

/**
 * Restores the unions and enums that the description keeps in extensions.
 * @param {unknown} _name
 * @param {any} node any value of the description
 * @returns {unknown} its replacement
 */
function exact(_name, node) {
  if (node?.['x-florin-one-of']) return { description: node.description, oneOf: node['x-florin-one-of'] };
  if (node?.['x-extensible-enum']) node.enum = node['x-extensible-enum'];
  return node;
}

const description = parse(readFileSync('../../openapi.yaml', 'utf8'), exact);
const { schemas } = description.components;

/**
 * @param {any} schema
 * @returns {any} the schema that it refers to, or itself
 */
const resolve = (schema) => (schema.$ref ? schemas[schema.$ref.split('/').at(-1)] : schema);

/**
 * Removes `nullable` from the fields of a request, where null only means absent.
 * @param {any} reference
 */
function forbidNull(reference) {
  const { properties = {}, items, oneOf = [] } = resolve(reference);
  for (const field of Object.values(properties)) {
    delete resolve(field).nullable;
    // Beside `allOf`, a type is there only because `nullable` needs one.
    if (field.allOf) delete field.type;
    forbidNull(field);
  }
  if (items) forbidNull(items);
  oneOf.forEach(forbidNull);
}

for (const operation of Object.values(description.paths).flatMap(Object.values)) {
  const body = operation.requestBody?.content['application/json'];
  if (body) forbidNull(body.schema);
}

schemas.Report.properties.rows.items = {
  type: 'object',
  required: ['currency'],
  properties: { currency: { type: 'string' } },
  additionalProperties: true,
};

// A change of a limit has an amount, or is a removal.
const { LimitChange, PlayerUpdate } = schemas;
schemas.LimitRemoval = {
  ...LimitChange,
  required: [...LimitChange.required, 'remove'],
  properties: { ...LimitChange.properties, amount: { type: 'null' }, remove: { type: 'boolean', enum: [true] } },
};
LimitChange.required.push('amount');
const limits = { type: 'array', items: { oneOf: ['LimitChange', 'LimitRemoval'].map((name) => ({ $ref: `#/components/schemas/${name}` })) } };
description.paths['/v1/players/{player}'].patch.requestBody.content['application/json'].schema = {
  ...PlayerUpdate,
  properties: { ...PlayerUpdate.properties, limits },
};

writeFileSync('src/schema.ts', astToString(await openapiTS(description)));
