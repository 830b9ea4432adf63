// Checks each /v1 response that a test receives against api/openapi.yaml. A mismatch fails the test
// file when it ends, because a retry loop would swallow an exception.
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';

// Benchmarks and the demo share the harness. They check nothing, and need no package.
const IS_TEST = process.argv[1]?.endsWith('.test.js');
const require = createRequire(import.meta.url);
const pathOf = (relative) => fileURLToPath(new URL(relative, import.meta.url));

/** Parsing the YAML costs more than all of a test's checks, so the result is cached. */
function descriptionAsJson() {
  const yaml = readFileSync(pathOf('../../../api/openapi.yaml'), 'utf8');
  const cache = pathOf(`../../node_modules/.openapi-${createHash('sha256').update(yaml).digest('hex')}.json`);
  if (!existsSync(cache)) {
    writeFileSync(`${cache}.${process.pid}`, JSON.stringify(require('yaml').parse(yaml)));
    renameSync(`${cache}.${process.pid}`, cache);
  }
  return readFileSync(cache, 'utf8');
}

/** What the description leaves open for later releases must be complete for this one. */
function close(node, schemas) {
  if (node === null || typeof node !== 'object') return;
  if (node['x-extensible-enum']) node.enum = node['x-extensible-enum'];
  if (node['x-florin-one-of']) Object.assign(node, { anyOf: node['x-florin-one-of'], additionalProperties: true });
  if (node.allOf?.length > 1) {
    const parts = node.allOf.map((part) => schemas[part.$ref?.split('/').pop()] ?? part);
    node.properties = Object.assign({}, ...parts.map(({ properties }) => properties));
    node.required = parts.flatMap(({ required = [] }) => required);
    delete node.allOf;
  }
  if (node.properties) node.additionalProperties ??= false;
  for (const child of Object.values(node)) close(child, schemas);
}

export class Conformance {
  #spec = JSON.parse(descriptionAsJson());
  #routes = Object.keys(this.#spec.paths).sort() // a fixed segment sorts before a parameter
    .map((route) => ({ route, pattern: new RegExp(`^${route.replace(/{\w+}/g, '[^/?]*')}(\\?|$)`) }));
  #ajv = new (require('ajv'))({
    strict: false, meta: false, validateSchema: false, inlineRefs: false, allErrors: true, verbose: true, code: { optimize: false },
    formats: { 'date-time': /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$/, date: /^\d{4}-\d\d-\d\d$/, int32: true, int64: true },
  });

  constructor() {
    const { schemas } = this.#spec.components;
    close(schemas, schemas);
    this.#ajv.addSchema({ components: { schemas } }, 'api');
  }

  /** Pairs of what is wrong with a response, and the value that shows it. */
  mismatches(method, path, { status, headers, body }) {
    const { paths, components } = this.#spec;
    const verb = method.toLowerCase();
    const route = this.#routes.find((each) => paths[each.route][verb] && each.pattern.test(path))?.route;
    const stated = status >= 400 ? components.responses.Problem : paths[route]?.[verb].responses[status];
    const type = headers['content-type']?.split(';')[0].replace('msgpack', 'json');
    const content = (components.responses[stated?.$ref?.split('/').pop()] ?? stated)?.content;
    const call = `${method} ${route} ${status}`;
    if (!content?.[type]) return [[`${call}: this status or media type is not described`, type]];
    if (body === undefined) return [];
    const validate = this.#ajv.getSchema(`api${content[type].schema.$ref}`);
    return validate(body) ? [] : validate.errors.map(({ instancePath, message, data, params: { additionalProperty: extra } }) => {
      const where = `${call}: ${instancePath.replace(/\/\d+/g, '[]')}`;
      return extra ? [`${where}/${extra} is not described`, data[extra]] : [`${where} ${message}`, data];
    });
  }
}

/** The running nodes of earlier releases. Any node may relay their responses, so they suspend the check. */
export const earlierNodes = new Set();

const found = new Map();
let conformance;

export function checkResponse(method, path, response) {
  if (!IS_TEST || earlierNodes.size > 0 || method === 'HEAD' || !path.startsWith('/v1/') || !response.headers['florin-node']) return;
  conformance ??= new Conformance();
  for (const [what, value] of conformance.mismatches(method, path, response)) found.set(what, value);
}

process.on('exit', () => {
  for (const [what, value] of found) {
    console.error(`✖ api/openapi.yaml: ${what}: ${JSON.stringify(value)?.slice(0, 200)}`);
    process.exitCode = 1;
  }
});
