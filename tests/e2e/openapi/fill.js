// Builds requests from the description, and fills their unset fields as client generators do.

const emptyOf = ({ type, properties }) => (properties ? undefined : { array: [], object: {} }[type]);

/** What a variable of this type holds in C# or Go before it is set. A plain string is null there. */
function zeroOf({ type, format, enum: values }) {
  if (format === 'date-time') return '0001-01-01T00:00:00+00:00';
  return values?.[0] ?? { boolean: false, integer: 0 }[type];
}

/** What each kind of generator sends for an unset field. */
export const WAYS = {
  'omitted': () => undefined,
  'null': () => null,
  'null if nullable': ({ nullable }) => (nullable ? null : undefined),
  'empty unless nullable': (field) => (field.nullable ? undefined : emptyOf(field)),
  'zero unless nullable': (field) => (field.nullable ? undefined : zeroOf(field)),
};

export class Requests {
  constructor({ components }) {
    this.schemas = components.schemas;
  }

  #resolve(schema) {
    if (schema.allOf) return { ...this.#resolve(schema.allOf[0]), ...(schema.nullable && { nullable: true }) };
    return schema.$ref ? this.#resolve(this.schemas[schema.$ref.split('/').pop()]) : schema;
  }

  /**
   * Yields [path, value]: the minimal value, and then one for each optional field at any depth.
   * `samples` has values by the end of their path, and `needs` the fields that must come with one.
   */
  *variants(reference, samples, needs, path = '') {
    const schema = this.#resolve(reference);
    const lookUp = (table, at) => table[at.split('.').slice(-2).join('.')] ?? table[at.split('.').pop()];
    if (schema['x-florin-one-of']) {
      for (const form of schema['x-florin-one-of']) yield* this.variants(form, samples, needs, path);
    } else if (schema.items) {
      for (const [at, item] of this.variants(schema.items, samples, needs, path)) yield [at, [item]];
    } else if (schema.properties) {
      const of = (name) => this.variants(schema.properties[name], samples, needs, `${path}.${name}`);
      const required = Object.fromEntries((schema.required ?? []).map((name) => [name, of(name).next().value[1]]));
      const minimal = { ...required, ...lookUp(needs, `${path}.*`) };
      yield [path, minimal];
      for (const name of Object.keys(schema.properties)) {
        for (const [at, value] of [...of(name)].slice(name in required ? 1 : 0)) {
          yield [at, { ...minimal, [name]: value, ...lookUp(needs, `${path}.${name}`) }];
        }
      }
    } else {
      const byType = { boolean: true, integer: schema.minimum || 1, object: { ticket: '7' }, string: schema.example ?? 'text' };
      const sample = lookUp(samples, path) ?? (schema.format === 'date-time' ? '2999-01-01T00:00:00Z' : undefined);
      yield [path, sample ?? (schema.enum ?? schema['x-extensible-enum'])?.[0] ?? byType[schema.type]];
    }
  }

  /** An item of a batch is one flat object, so it is also filled with the fields of the other types. */
  fill(reference, value, way) {
    const { items, properties } = this.#resolve(reference);
    if (items) return value.map((item) => this.fill(items, item, way));
    if (!properties) return value;
    return Object.fromEntries(Object.entries(properties).map(([name, field]) =>
      [name, value[name] === undefined ? way(this.#resolve(field)) : this.fill(field, value[name], way)]));
  }
}
