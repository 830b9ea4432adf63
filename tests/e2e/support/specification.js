import { Validator } from '@seriousme/openapi-schema-validator';

/** The OpenAPI document that the cluster serves, parsed. */
export async function readSpecification(cluster) {
  const validator = new Validator();
  await validator.validate(await cluster.ok(null, 'GET', '/openapi.yaml'));
  return validator.specification;
}
