/** Masks, hashes, shortens and annotates columns. Hashes equal Debezium's, so that they still join with the data that it wrote. */
import { createHash } from 'node:crypto';
import { type Config, ConfigError, schemaOf } from '@millrace/connect';
import { withParameters, type CapturedColumn } from './columns.js';
import { matcherOf, type Matcher } from './filters.js';

interface Rule {
  readonly matches: Matcher;
  readonly isMask: boolean;
  apply(column: CapturedColumn, name: string): CapturedColumn;
}

const MAX_MASK_LENGTH = 65_536;

export class Masks {
  /** Masks come before truncation, so that a column that matches both is hidden. */
  readonly #rules: Rule[] = [];
  readonly #propagatesColumn: Matcher | null;
  readonly #propagatesType: Matcher | null;

  /** @throws ConfigError */
  constructor(config: Config) {
    for (const start of ['column.mask.with.', 'column.mask.hash.', 'column.truncate.'])
      for (const [option, list] of Object.entries(config)) {
        if (!option.startsWith(start)) continue;
        const shown = option.replace(/\.salt\..*/, '.salt.…');
        const [matches, apply] = [matcherOf(shown, list), ruleOf(option, shown)];
        if (matches !== null) this.#rules.push({ matches, apply, isMask: start !== 'column.truncate.' });
      }
    this.#propagatesColumn = matcherOf('column.propagate.source.type', config['column.propagate.source.type']);
    this.#propagatesType = matcherOf('datatype.propagate.source.type', config['datatype.propagate.source.type']);
  }

  hides(names: readonly string[]): boolean {
    return this.#rules.some(({ matches }) => names.some(matches));
  }

  /** Unlike `hides`, it leaves out the rules that only shorten values. */
  masks(names: readonly string[]): boolean {
    return this.#rules.some(({ matches, isMask }) => isMask && names.some(matches));
  }

  /** @param tables all names of the column's table @throws ConfigError if a mask does not fit the column */
  apply(tables: readonly string[], column: CapturedColumn): CapturedColumn {
    const names = tables.map((table) => `${table}.${column.name}`);
    return this.#rules.find(({ matches }) => names.some(matches))?.apply(column, names[0]!) ?? this.annotate(tables[0]!, column);
  }

  /** Applies the mask of another column. Null if it does not fit this one, which must then be left out. */
  inherit(origin: string, column: CapturedColumn): CapturedColumn | null {
    try {
      return this.#rules.find(({ matches }) => matches(origin))!.apply(column, origin);
    } catch (error) {
      if (error instanceof ConfigError) return null;
      throw error;
    }
  }

  annotate(table: string, column: CapturedColumn): CapturedColumn {
    const { name, typeName, length, scale } = column;
    if (!this.#propagatesColumn?.(`${table}.${name}`) && !this.#propagatesType?.(`${table}.${typeName}`)) return column;
    const parameters = Object.entries({ type: typeName.toUpperCase(), length, scale, name }).flatMap(([key, value]) =>
      value === null ? [] : [[`__debezium.source.column.${key}`, String(value)] as const],
    );
    return { ...column, schema: withParameters(column.schema, Object.fromEntries(parameters)) };
  }
}

function ruleOf(option: string, shown: string): Rule['apply'] {
  const [, kind, digits] = /^column\.(mask\.with|truncate\.to)\.(\d+)\.chars$/.exec(option) ?? [];
  if (kind === 'truncate.to') return (column) => truncated(column, Number(digits));
  if (kind === 'mask.with' && Number(digits) <= MAX_MASK_LENGTH) {
    const mask = '*'.repeat(Number(digits));
    return (column, name) => ({ ...masked(column, name, shown), read: () => mask, forNull: mask, forUnlogged: mask });
  }
  const [, second, algorithm, salt] = /^column\.mask\.hash\.(v2\.)?([^.]+)\.with\.salt\.(.+)$/.exec(option) ?? [];
  if (algorithm === undefined || !/^(?:MD5|SHA-?(?:1|224|256|384|512)|SHA3-(?:224|256|384|512))$/i.test(algorithm))
    throw new ConfigError(
      `${shown}: expected column.mask.with.<0 to ${MAX_MASK_LENGTH}>.chars, column.truncate.to.<number>.chars or column.mask.hash.<MD5, SHA-256, …>.with.salt.<salt>`,
    );
  return (column, name) => {
    const hashOf = (text: string): string =>
      createHash(algorithm.toLowerCase().replace('sha-', 'sha'))
        .update(salt!)
        .update(second === undefined ? serializedInJava(text) : text)
        .digest('hex')
        .slice(0, column.length ?? undefined);
    const { forUnlogged } = column;
    return { ...masked(column, name, shown), read: hashOf, forUnlogged: typeof forUnlogged === 'string' ? hashOf(forUnlogged) : null };
  };
}

/** A masked UUID or document is plain text. */
function masked(column: CapturedColumn, name: string, option: string): CapturedColumn {
  const { type, isOptional, defaultValue } = column.schema;
  if (type !== 'string')
    throw new ConfigError(
      `${option} matches ${name}, whose type ${column.typeName} is not text. Put it in column.exclude.list, or narrow the pattern.`,
    );
  return { ...column, schema: schemaOf('string', { isOptional, defaultValue, parameters: { masked: 'true' } }) };
}

function truncated(column: CapturedColumn, length: number): CapturedColumn {
  const { schema } = column;
  const canBeCut = schema.type === 'string' || (schema.type === 'bytes' && schema.name === null);
  if (!canBeCut || (column.length !== null && column.length <= length)) return column;
  return {
    ...column,
    schema: withParameters(schema, { truncateLength: String(length) }),
    read: (text) => (column.read(text) as string | Uint8Array).slice(0, length),
  };
}

/** The bytes of Java's ObjectOutputStream for a string: a header, the length, and modified UTF-8. */
function serializedInJava(text: string): Buffer {
  const body = Buffer.alloc(text.length * 3);
  let size = 0;
  for (let index = 0; index < text.length; index++) {
    const unit = text.charCodeAt(index);
    if (unit > 0 && unit < 0x80) body[size++] = unit;
    else {
      if (unit >= 0x800) body[size++] = 0xe0 | (unit >> 12);
      body[size++] = (unit < 0x800 ? 0xc0 : 0x80) | ((unit >> 6) & 0x3f);
      body[size++] = 0x80 | (unit & 0x3f);
    }
  }
  const length = size <= 0xffff ? `74${size.toString(16).padStart(4, '0')}` : `7c${size.toString(16).padStart(16, '0')}`;
  return Buffer.concat([Buffer.from(`aced0005${length}`, 'hex'), body.subarray(0, size)]);
}
