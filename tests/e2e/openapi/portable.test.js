// The description keeps to what client generators translate correctly. Each rule names the generators
// that need it; `make clients-test` runs those generators themselves.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

import { parse } from 'yaml';

import { objects, reachable } from '../support/specification.js';

const spec = parse(readFileSync(new URL('../../../api/openapi.yaml', import.meta.url), 'utf8'));
const { schemas } = spec.components;

const inOperations = (member) => [...reachable(spec, [...objects(spec.paths)].map(([, object]) => object[member]))];
const [requests, responses] = [inOperations('requestBody'), inOperations('responses')];
const everything = [...reachable(spec, spec)];

/** The paths of the pairs [path, object] whose object is wrong. */
const pathsOf = (pairs, isWrong) => pairs.filter(([, object]) => isWrong(object)).map(([path]) => path);

/** A field's schema, without the reference or the `allOf` that leads to it. */
const schemaOf = (field) => ({ ...schemas[(field.allOf?.[0] ?? field).$ref?.split('/').pop()], ...field });

const optionalFields = requests.flatMap(([path, { properties = {}, required = [] }]) =>
  Object.entries(properties)
    .filter(([name]) => !required.includes(name))
    .map(([name, field]) => [`${path}.${name}`, schemaOf(field)]));

test('an integer states its size, or generators choose 32 bits', () => {
  const overflows = ({ type, format, maximum }) => type === 'integer' && !format && !(maximum < 2 ** 31);
  const integers = [...objects(spec)].filter(([path]) => !path.endsWith('/status'));
  assert.deepEqual(pathsOf(integers, overflows), [], 'add "format: int64"');
});

test('an optional list or map of a request is nullable, or generators send it empty', () => {
  const isSentEmpty = ({ items, additionalProperties, nullable }) => (items || additionalProperties) && !nullable;
  assert.deepEqual(pathsOf(optionalFields, isSentEmpty), []);
});

test('an optional flag, number, enum or time of a request is nullable, or C# sends its zero value', () => {
  const hasZero = (field) => ['boolean', 'integer', 'number'].includes(field.type) || field.enum || field.format?.startsWith('date');
  assert.ok(pathsOf(optionalFields, hasZero).includes('KeyUpdate.disabled'));
  assert.deepEqual(pathsOf(optionalFields, (field) => hasZero(field) && !field.nullable), []);
});

test('the items of a nullable list are no enum, or Python throws when the list is unset', () => {
  assert.deepEqual(pathsOf(optionalFields, ({ items }) => items && schemaOf(items).enum), [], 'use x-extensible-enum');
});

test('there is no union, which C# and Java cannot build', () => {
  assert.deepEqual(pathsOf(everything, ({ oneOf, anyOf }) => oneOf || anyOf), [], 'use a flat object with x-florin-one-of');
});

test('no named type wraps another in allOf, which Java, Go and PHP take for a class', () => {
  assert.deepEqual(pathsOf(Object.entries(schemas), ({ allOf }) => allOf?.length === 1), [], 'repeat the type');
});

test('an object has either fields or free keys, or Java, Go, PHP and Zod lose one of the two', () => {
  const hasBoth = ({ additionalProperties, properties }) => additionalProperties && properties;
  assert.deepEqual(pathsOf(everything, hasBoth), [], 'leave out additionalProperties: a response is open anyway');
});

test('an object with free keys has a schema for their values, or Go and PHP expect objects and Zod drops them', () => {
  const lacksSchema = ({ type, properties, additionalProperties = true }) => type === 'object' && !properties && additionalProperties === true;
  assert.deepEqual(pathsOf(everything, lacksSchema), [], 'write "additionalProperties: {}" for values of any type');
});

test('the only security scheme is bearer, or Hey API puts the key into the headers of a signature', () => {
  assert.deepEqual(Object.keys(spec.components.securitySchemes), ['bearer']);
});

test('a later release can extend any response', () => {
  const isClosed = (each) => each.enum || each.additionalProperties === false;
  assert.deepEqual(pathsOf(responses, isClosed), [], 'use x-extensible-enum');
  assert.deepEqual(pathsOf(responses, ({ type, nullable }) => nullable && /array|object/.test(type)), ['Scopes', 'Allowance']);
});

test('no two components share a name in Go, where oapi-codegen puts all in one package', () => {
  const names = ['schemas', 'parameters', 'responses'].flatMap((kind) =>
    Object.entries(spec.components[kind]).map(([name, each]) => each['x-go-name'] ?? name));
  assert.deepEqual(names.filter((name, i) => names.indexOf(name) !== i), []);
});

test('no object is named NewX beside an object X, because NewX is the constructor of X in Go', () => {
  const objectNames = Object.keys(schemas).filter((name) => schemas[name].properties);
  assert.deepEqual(objectNames.filter((name) => objectNames.includes(`New${name}`)), []);
});

test('each type of batch item has the fields of its single operation, and the flat item has them all', () => {
  for (const name of ['Bet', 'Win', 'Rollback', 'Atomic']) {
    const { properties } = schemas[`Batch${name}`];
    assert.deepEqual(properties, { ...schemas[name].properties, type: properties.type });
  }
  const forms = schemas.BatchItem['x-florin-one-of'].map(schemaOf);
  const ofForms = new Set(forms.flatMap(({ properties }) => Object.keys(properties)));
  assert.deepEqual(new Set(Object.keys(schemas.BatchItem.properties)), ofForms);
  assert.deepEqual(schemas.BatchItem.properties.type.enum, forms.flatMap(({ properties }) => properties.type.enum));
});

test("a batch's result has every field of a transaction and a problem, or clients drop the others", () => {
  const neverInABatch = ['job', 'preview', 'notices', 'notices_omitted', 'seen', 'progress', 'retry'];
  const fields = ['Transaction', 'Transactions', 'Problem'].flatMap((name) => Object.keys(schemas[name].properties));
  assert.deepEqual(new Set(fields.filter((name) => !schemas.BatchResult.properties[name])), new Set(neverInABatch));
});

test('a response lists JSON first, because NSwag asks for the first type and decodes JSON', () => {
  const hasJsonLater = ({ content = {} }) => Object.keys(content).indexOf('application/json') > 0;
  assert.deepEqual(pathsOf(responses, hasJsonLater), []);
});

test('an uploaded file is binary, or NSwag sends it as a JSON string', () => {
  const uploads = requests.filter(([, { content }]) => content?.['text/csv']);
  assert.ok(uploads.length > 0);
  assert.deepEqual(pathsOf(uploads, ({ content }) => content['text/csv'].schema.format !== 'binary'), []);
});

test('a time in a parameter is a plain string, or NSwag sends it without its offset', () => {
  assert.deepEqual(pathsOf(everything, (each) => each.in && each.schema && schemaOf(each.schema).format === 'date-time'), []);
});
