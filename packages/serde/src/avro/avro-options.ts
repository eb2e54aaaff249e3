/** Options for how Avro types map to TypeScript values. */
import type { OptionNames } from '@millrace/config/options';
import { avroLogicalTypes, type AvroLogicalType, type AvroLogicalTypeName } from './logical-types/logical-types.js';

/** `number` refuses longs beyond 2^53, `bigint` always returns bigint, `auto` returns bigint only beyond 2^53. */
export type AvroLong = 'number' | 'bigint' | 'auto';

export interface AvroValueOptions {
  /** How a long is read: as a `'number'`, as a `'bigint'`, or with `'auto'` as a bigint only beyond 2^53. Default: `'number'`. */
  long?: AvroLong;
  /**
   * `'none'` returns Avro's underlying values. An object replaces single logical types, or disables them with false. Default: all are
   * converted.
   */
  logicalTypes?: 'none' | Readonly<Partial<Record<AvroLogicalTypeName, AvroLogicalType | false>>>;
  /** `'named'` wraps every value of a union as `{ branch: value }`. Default: only if two branches have the same JavaScript type. */
  unions?: 'named';
}

export const avroValueOptionNames: OptionNames<AvroValueOptions> = { long: {}, logicalTypes: {}, unions: {} };

export interface AvroTypeOptions {
  readonly long: AvroLong;
  readonly logicalTypes: Readonly<Record<string, AvroLogicalType | undefined>>;
  readonly hasNamedUnions: boolean;
  /** Reading returns a StoredValue where it would fail or lose something, so that the value can be written again. */
  readonly isLossless?: boolean;
}

export function avroTypeOptions({ long = 'number', logicalTypes = {}, unions }: AvroValueOptions): AvroTypeOptions {
  if (long !== 'number' && long !== 'bigint' && long !== 'auto')
    throw new TypeError(`long: expected number, bigint or auto, got ${JSON.stringify(long)}`);
  if (unions !== undefined && unions !== 'named') throw new TypeError(`unions: expected named, got ${JSON.stringify(unions)}`);
  const hasNamedUnions = unions === 'named';
  if (logicalTypes === 'none') return { long, logicalTypes: {}, hasNamedUnions };
  const known = { ...avroLogicalTypes, ...logicalTypes };
  return {
    long,
    hasNamedUnions,
    logicalTypes: Object.fromEntries(Object.entries(known).filter(([, type]) => type !== false)) as Record<string, AvroLogicalType>,
  };
}
