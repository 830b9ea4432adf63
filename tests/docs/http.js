// The HTTP reference: an index, a page for each tag of api/openapi.yaml, and a page of types.
import { parse } from 'yaml';

import { code, page, table } from './markdown.js';
import { read } from './pages.js';

const ORIGIN = 'api/openapi.yaml';
const spec = parse(read(ORIGIN));

/** Parameters that many operations take. The index describes them, and an operation only names them. */
const COMMON = ['Consistency', 'Shard', 'Limit', 'PageAfter', 'PageNext'].map((name) => spec.components.parameters[name]);
const PENDING = spec.components.responses.Pending;

const nameOf = ({ $ref }) => $ref.split('/').at(-1);
const resolve = (item) => (item.$ref ? spec.components[item.$ref.split('/')[2]][nameOf(item)] : item);
const anchor = (heading) => heading.toLowerCase().replace(/[^\w -]/g, '').replaceAll(' ', '-');
const oneLine = (text = '') => text.trim().replace(/\s+/g, ' ');
const list = (words) => words.map(code).join(', ');
const present = (parts) => parts.filter(Boolean);

function range({ minimum, maximum, minItems, maxItems, minLength, maxLength }) {
  const [low, high] = [minimum ?? minItems ?? minLength, maximum ?? maxItems ?? maxLength];
  const unit = (minLength ?? maxLength) === undefined ? '' : ' characters';
  if (high === undefined) return low === undefined ? '' : `at least ${low}${unit}`;
  return low === undefined ? `at most ${high}${unit}` : `${low} to ${high}${unit}`;
}

/** A type in a few words. Adds the named types that it links to `linked`. */
function typeOf(schema, linked) {
  const of = (part) => typeOf(part, linked);
  if (schema.$ref) {
    linked.add(nameOf(schema));
    return `[${nameOf(schema)}](types.md#${anchor(nameOf(schema))})`;
  }
  let text = schema.format ?? schema.type ?? 'any';
  if (schema.allOf) text = schema.allOf.map(of).join(' and ');
  if (schema.oneOf ?? schema.anyOf) text = (schema.oneOf ?? schema.anyOf).map(of).join(', or ');
  const values = schema.enum ?? schema['x-extensible-enum'];
  if (values) text = list(values);
  if (schema.items) text = `list of ${of(schema.items)}`;
  if (Object.keys(schema.additionalProperties ?? {}).length > 0) text = `map of ${of(schema.additionalProperties)}`;
  const pattern = schema.pattern && `matching ${code(schema.pattern)}`;
  return present([text, range(schema), pattern, schema.nullable && 'or null']).join(', ');
}

function fieldRow(name, required, schema, description, linked) {
  const fallback = schema.default !== undefined && `Default: ${schema.default}.`;
  const meaning = present([oneLine(description), fallback]).join(' ');
  return [required ? `**${code(name)}**` : code(name), typeOf(schema, linked), meaning];
}

/** The rows of an object's fields, each followed by those of an unnamed object inside it. */
function fieldRows({ properties = {}, required = [] }, linked, prefix = '') {
  return Object.entries(properties).flatMap(([name, field]) => [
    fieldRow(prefix + name, required.includes(name), field, field.description, linked),
    ...fieldRows(field.items ?? field, linked, `${prefix}${name}${field.items ? '[]' : ''}.`),
  ]);
}

function fields(heading, schema, linked) {
  const rows = fieldRows(schema, linked);
  return rows.length > 0 && table([heading, 'Type', 'Meaning'], rows);
}

function callers({ method, operationId, 'x-florin-roles': roles, 'x-florin-scopes': stated }) {
  if (operationId === 'getMetrics') return 'Needs a key.';
  if (roles.length === 0) return 'An API key is not required.';
  const scopes = stated ?? (method === 'GET' && roles.includes('platform') ? ['read'] : []);
  return `Roles: ${roles.join(', ')}.${scopes.length > 0 ? ` Scopes: ${list(scopes)}.` : ''}`;
}

function responseRows(responses, linked) {
  const body = ([type, { schema }]) =>
    type === 'application/json' && schema ? typeOf(schema, linked) : code(type);
  return Object.entries(responses)
    .filter(([status]) => status !== 'default')
    .map(([status, response]) => [status, resolve(response)])
    .map(([status, response]) => [
      status,
      Object.entries(response.content ?? {}).map(body).join(', or '),
      response === PENDING ? '[Awaits approval](README.md#awaiting-approval). Nothing has moved.' : oneLine(response.description),
    ]);
}

/** The request and the response of an operation that has an example. */
function example({ title, parameters, requestBody, responses }) {
  const of = (message) => message?.content?.['application/json']?.example;
  const [status, response] = Object.entries(responses).find(([, each]) => of(each)) ?? [];
  if (!response) return undefined;
  const target = title.replace(/{\w+}/, () => parameters[0].example);
  const block = (body) => body && `\`\`\`json\n${JSON.stringify(body, null, 2)}\n\`\`\``;
  return present([`Example: ${code(target)}`, block(of(requestBody)), `The response is ${status}:`, block(of(response))]).join('\n\n');
}

function parameterTable(parameters, linked) {
  const row = (p) =>
    fieldRow(p.name, p.required, p.schema, p.in === 'header' ? `A header. ${p.description}` : p.description, linked);
  return table(['Parameter', 'Type', 'Meaning'], parameters.map(row));
}

/** An operation's own parameters, and the names of its common ones. A long list that another operation has is not repeated. */
function parameterText(operation, linked) {
  const own = operation.parameters.filter((p) => !COMMON.includes(p));
  const common = operation.parameters.filter((p) => COMMON.includes(p));
  const first = own.length > 10 && operations.find((other) => operation.parameters.every((p) => other.parameters.includes(p)));
  if (first && first !== operation) {
    const others = first.parameters.filter((p) => !operation.parameters.includes(p)).map((p) => p.name);
    const except = others.length > 0 ? `, except ${list(others)}` : '';
    return [`It takes the parameters of [${code(first.title)}](${anchor(first.tags[0])}.md#${anchor(first.title)})${except}.`];
  }
  return [
    own.length > 0 && parameterTable(own, linked),
    common.length > 0 && `[Common parameters](README.md#common-parameters): ${list(common.map((p) => p.name))}.`,
  ];
}

function section(operation, linked) {
  const { 'application/json': json, ...otherBodies } = operation.requestBody?.content ?? {};
  const body = json && resolve(json.schema);
  const unnamed = Object.values(operation.responses).map((r) => r.content?.['application/json']?.schema);
  return present([
    `## ${operation.title}`,
    `${operation.summary}. ${callers(operation)}`,
    operation.description?.trim(),
    ...parameterText(operation, linked),
    body?.description?.trim(),
    body && fields('Body field', body, linked),
    Object.keys(otherBodies).length > 0 && `Body: ${list(Object.keys(otherBodies))}.`,
    table(['Status', 'Response', 'Meaning'], responseRows(operation.responses, linked)),
    ...present(unnamed).map((schema) => fields('Response field', schema, linked)),
    example(operation),
  ]).join('\n\n');
}

function typeSections(linked) {
  const sections = [];
  // The loop also visits the types that it adds.
  for (const name of linked) {
    const schema = spec.components.schemas[name];
    const shape = fields('Field', schema, linked) || `Type: ${typeOf(schema, linked)}.`;
    const oneOf = schema['x-florin-one-of'];
    const forms = oneOf && `In this release: ${typeOf({ oneOf }, linked)}.`;
    sections.push(present([`## ${name}`, schema.description?.trim(), shape, forms]).join('\n\n'));
  }
  return sections.sort();
}

const operations = Object.entries(spec.paths).flatMap(([path, item]) =>
  Object.entries(item)
    .filter(([, operation]) => operation.responses)
    .map(([method, operation]) => ({
      ...operation,
      method: method.toUpperCase(),
      title: `${method.toUpperCase()} ${path}`,
      parameters: [...(item.parameters ?? []), ...(operation.parameters ?? [])].map(resolve),
    })),
);

export function httpPages() {
  const linked = new Set(['Problem', 'ErrorCode']);
  const legend = 'Fields in bold are required. Any operation can fail with a [Problem](types.md#problem).';
  const pages = {};
  const index = [
    `## Common parameters\n\nEach operation names those that it takes.\n\n${parameterTable(COMMON, linked)}`,
    `## Awaiting approval\n\nSome operations can answer 202. ${oneLine(PENDING.description)}`,
  ];
  for (const { name, description } of spec.tags) {
    const file = `${anchor(name)}.md`;
    const tagged = operations.filter(({ tags }) => tags?.includes(name));
    pages[file] = page(`HTTP API: ${name}`, ORIGIN, description, legend, ...tagged.map((o) => section(o, linked)));
    const rows = tagged.map(({ title, summary }) => [`[${code(title)}](${file}#${anchor(title)})`, summary]);
    index.push(`## ${name}\n\n${table(['Operation', 'Purpose'], rows)}`);
  }
  pages['types.md'] = page('HTTP API: types', ORIGIN, 'Fields in bold are always present.', ...typeSections(linked));
  const see = `See also the [types](types.md) and the [error codes](../error-codes.md). Every node serves this description at \`/openapi.yaml\`.`;
  pages['README.md'] = page('HTTP API', ORIGIN, see, spec.info.description.trim(), ...index);
  return Object.fromEntries(Object.entries(pages).map(([file, text]) => [`docs/reference/http/${file}`, text]));
}
