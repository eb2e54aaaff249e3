/** Seeded schemas, values and records, with many values at the edges of their types. */
import { dateSchema, decimalSchema, schemaOf, structOf, timeSchema, timestampSchema } from '@millrace/connect';
import { logicalNames } from '@millrace/connect/internal';

export const fieldNames = ['id', 'at', 'price', 'a.b', 'größe', '__proto__', 'first name'];
const DAY = 86_400_000;
const texts = [
  '',
  ' ',
  'a',
  'true',
  'TRUE',
  '7',
  '-129',
  '+5',
  ' 5 ',
  '1.5',
  '1e3',
  '2.5f',
  '0x10',
  'NaN',
  '-Infinity',
  '9007199254740993',
].concat(['16777217.00000000000000001', 'größe €', '😀', 'a"b\\c', 'two\nlines\u001f', '\ufeffmark', '2026-01-05', '$1 ${topic}']);

export class RandomData {
  #state: number;

  constructor(seed: number) {
    this.#state = Math.imul(seed, 0x2545f491);
  }

  below(limit: number): number {
    let mixed = (this.#state = (this.#state + 0x9e3779b9) | 0);
    mixed = Math.imul(mixed ^ (mixed >>> 16), 0x85ebca6b);
    mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
    return Math.floor((((mixed ^ (mixed >>> 16)) >>> 0) / 2 ** 32) * limit);
  }

  oneIn = (count: number) => this.below(count) === 0;
  pick = (...choices) => choices[this.below(choices.length)];
  times = (count: number, make) => Array.from({ length: count }, make);
  some = (choices, most = 3) => [...new Set(this.times(1 + this.below(most), () => this.pick(...choices)))];
  digits = (most: number) => this.times(1 + this.below(most), () => this.below(10)).join('');
  text = () => this.pick(...texts);
  /** Each option is left out half of the time. */
  options = (choices) =>
    Object.fromEntries(Object.entries(choices).flatMap(([name, values]) => (this.oneIn(2) ? [] : [[name, String(this.pick(...values))]])));

  integer(bits: number) {
    const limit = 2n ** BigInt(bits - 1);
    const value = BigInt.asIntN(
      bits,
      this.pick(0n, -1n, limit - 1n, -limit, 2n ** 53n + 1n, ...this.times(4, () => BigInt(this.digits(20)))),
    );
    return Number.isSafeInteger(Number(value)) ? Number(value) : value;
  }

  float = () =>
    this.pick(
      0,
      -0,
      1,
      0.1,
      -2.5,
      1e7,
      1e-4,
      3e9,
      Number.NaN,
      -Infinity,
      ...this.times(5, () => Number(`${this.digits(9)}e${this.below(24) - 16}`)),
    );

  time() {
    const newYear = Date.UTC(1990 + this.below(60), 0, this.below(14) - 7) / DAY;
    const day = this.pick(0, newYear, newYear, this.below(30_000), this.below(30_000), -this.below(30_000), -142_000 - this.below(570_000));
    return day * DAY + this.pick(0, DAY / 2, this.below(DAY), this.below(DAY));
  }

  scalarSchema() {
    const plain = ['int8', 'int16', 'int32', 'int64', 'float32', 'float64', 'boolean', 'string', 'string', 'bytes'].map((type) =>
      schemaOf(type),
    );
    const schema = this.pick(
      ...plain,
      decimalSchema(this.pick(0, 2, 18, -2)),
      decimalSchema(2),
      dateSchema(),
      timeSchema(),
      timestampSchema(),
    );
    return {
      ...schema,
      isOptional: this.oneIn(2),
      defaultValue: this.oneIn(4) ? this.value(schema) : null,
      doc: this.pick(null, null, 'A text.'),
    };
  }

  schema(depth = 2) {
    if (depth === 0 || !this.oneIn(4)) return this.scalarSchema();
    const inner = { valueSchema: this.schema(depth - 1), isOptional: this.oneIn(2) };
    const keySchema = schemaOf(this.pick('string', 'int32'));
    return this.pick(schemaOf('array', inner), schemaOf('map', { ...inner, keySchema }), this.struct(depth - 1), this.struct(depth - 1));
  }

  struct(depth = 2) {
    const fields = Object.fromEntries(this.some(fieldNames, 6).map((name) => [name, this.schema(depth)]));
    return structOf(fields, { isOptional: this.oneIn(4), name: this.pick(null, 'shop.Order'), version: this.pick(null, 2) });
  }

  value(schema) {
    if (schema.isOptional && this.oneIn(4)) return null;
    if (schema.name === logicalNames.decimal) return this.#decimal(Number(schema.parameters.scale));
    if (schema.name === logicalNames.date) return new Date(Math.floor(this.time() / DAY) * DAY);
    if (schema.name === logicalNames.time) return new Date(this.below(DAY));
    if (schema.name === logicalNames.timestamp) return new Date(this.time());
    if (schema.type.startsWith('int')) return this.integer(Number(schema.type.slice(3)));
    const several = (make) => this.times(this.below(3), make);
    return {
      float32: () => Math.fround(this.float()),
      float64: () => this.float(),
      boolean: () => this.oneIn(2),
      string: () => this.text(),
      bytes: () => Uint8Array.from(several(() => this.below(256))),
      array: () => several(() => this.value(schema.valueSchema)),
      struct: () => Object.fromEntries(schema.fields.map((field) => [field.name, this.value(field.schema)])),
      map: () => {
        const entries = several(() => [this.value(schema.keySchema), this.value(schema.valueSchema)]);
        return schema.keySchema.type === 'string' ? Object.fromEntries(entries) : new Map(entries);
      },
    }[schema.type]();
  }

  #decimal(scale: number) {
    const digits = String(BigInt(this.digits(this.pick(2, 30))) * 10n ** BigInt(Math.max(0, -scale))).padStart(scale + 1, '0');
    const sign = /[1-9]/.test(digits) ? this.pick('', '-') : '';
    return sign + (scale > 0 ? `${digits.slice(0, -scale)}.${digits.slice(-scale)}` : digits);
  }

  /** A value without a schema. */
  plain(depth = 2) {
    if (depth === 0 || !this.oneIn(4)) return this.pick(null, true, this.text(), this.text(), this.integer(64), this.float());
    return this.oneIn(3) ? this.times(this.below(3), () => this.plain(depth - 1)) : this.plainObject(depth - 1);
  }

  plainObject = (depth = 2) => Object.fromEntries(this.some(fieldNames, 6).map((name) => [name, this.plain(depth)]));
  typed = (schema) => ({ schema, value: this.value(schema) });
  anything = () => (this.oneIn(4) ? { schema: null, value: this.plain() } : this.typed(this.schema()));

  /** Mostly a struct or a map. */
  row() {
    if (this.oneIn(10)) return this.anything();
    return this.oneIn(3) ? { schema: null, value: this.plainObject() } : this.typed(this.struct());
  }

  record(value = this.row(), key = this.typed(this.scalarSchema())) {
    const offset = this.pick(null, this.below(1000));
    return {
      topic: this.pick('orders', 'shop.public.orders_1', 'my-shop.eu.orders_22', '1st.x'),
      partition: offset === null ? this.pick(null, 1) : this.below(3),
      offset,
      timestamp: this.oneIn(8) ? null : Math.abs(this.time()),
      keySchema: key.schema,
      key: key.value,
      valueSchema: value.schema,
      value: value.value,
      headers: this.times(this.below(3), () => ({ key: this.pick('h', 'trace'), ...this.typed(this.scalarSchema()) })),
    };
  }
}
