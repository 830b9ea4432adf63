import { Validator } from '@seriousme/openapi-schema-validator';

/** The OpenAPI document that the cluster serves, parsed. */
export async function readSpecification(cluster) {
  const validator = new Validator();
  await validator.validate(await cluster.ok(null, 'GET', '/openapi.yaml'));
  return validator.specification;
}

/** Yields [path, object] for `value` and for each object or list inside it. */
export function* objects(value, path = '#') {
  if (value === null || typeof value !== 'object') return;
  yield [path, value];
  for (const [key, child] of Object.entries(value)) yield* objects(child, `${path}/${key}`);
}

/** The same, and through references. It leaves out extensions and examples, as generators do. */
export function* reachable(spec, value, path, seen = new Set()) {
  for (const [at, object] of objects(value, path)) {
    if (/\/(x-|example\b)/.test(at) || seen.has(object)) continue;
    seen.add(object);
    yield [at, object];
    const [, , kind, name] = object.$ref?.split('/') ?? [];
    if (kind) yield* reachable(spec, spec.components[kind][name], name, seen);
  }
}
