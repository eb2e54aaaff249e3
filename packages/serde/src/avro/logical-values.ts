/** The logical type that a value is converted by, if it has one. */
import { JsonNumber, type AvroTypeNode } from '@millrace/schema';
import { logicalTypeOf } from '@millrace/schema/internal';
import { originalOf } from '../captured.js';
import { messageOf, shown, ValueError } from '../serde-error.js';
import type { AvroTypeOptions } from './avro-options.js';
import type { AvroBase, AvroLogicalType, LogicalTypePlace, ValueKind } from './logical-types/logical-types.js';

export interface LogicalValue {
  readonly name: string;
  readonly type: AvroLogicalType;
  readonly place: LogicalTypePlace;
}

export function logicalValueOf(type: AvroTypeNode, options: AvroTypeOptions): LogicalValue | undefined {
  const name = logicalTypeOf(type);
  const logical = name === undefined ? undefined : options.logicalTypes[name];
  if (name === undefined || logical === undefined) return undefined;
  switch (type.kind) {
    case 'int':
    case 'long':
    case 'string':
    case 'bytes':
    case 'fixed': {
      const size = type.kind === 'fixed' ? type.size : 0;
      return {
        name,
        type: logical,
        place: { kind: type.kind, precision: wholeProp(type, 'precision'), scale: wholeProp(type, 'scale'), size },
      };
    }
    default:
      return undefined;
  }
}

/**
 * What Avro stores, in the place of a value that cannot express it, such as the ciphertext of a decimal. It exists only between rules
 * and the encoder, which writes it unchanged.
 */
export class StoredValue {
  readonly base: AvroBase;
  /** The kind of the value that it stands for, so that a union finds its branch. */
  readonly kind: ValueKind;

  constructor(base: AvroBase, kind: ValueKind) {
    this.base = base;
    this.kind = kind;
  }
}

/** @throws ValueError */
export function baseOf({ name, type, place }: LogicalValue, value: unknown): AvroBase {
  if (value instanceof StoredValue) return value.base;
  try {
    return type.toAvro(value, place);
  } catch (error) {
    const original = error instanceof TypeError ? originalOf(value) : undefined;
    if (original !== undefined) return baseOf({ name, type, place }, original);
    throw new ValueError([], `expected ${name}, got ${shown(value)}: ${messageOf(error)}`, error);
  }
}

/** The value for what Avro stores if it is written as the same bytes again, otherwise a StoredValue. */
export function losslessValue({ type, place }: LogicalValue, base: AvroBase): unknown {
  try {
    const value = type.fromAvro(base, place);
    const again = type.toAvro(value, place);
    if (typeof base === 'object' ? Buffer.compare(base, again as Uint8Array) === 0 : again === base) return value;
  } catch {
    // The logical type has no such value.
  }
  return new StoredValue(base, type.valueKind);
}

export function wholeProp(type: Exclude<AvroTypeNode, { kind: 'union' }>, name: string): number {
  const value = type.props.get(name);
  return value instanceof JsonNumber ? value.value : 0;
}
