/**
 * Converts between logical types whose numbers mean different things, such as two scales or two units of time. Java passes the number
 * on, which turns 12.34 into 0.1234.
 */
import type { AvroTypeNode } from '@millrace/schema';
import { logicalTypeOf } from '@millrace/schema/internal';
import { AvroInput, AvroOutput } from '../avro-bytes.js';
import { wholeProp, type LogicalValue } from '../logical-values.js';
import { avroLogicalTypes } from './logical-types.js';

/** Reads a value of the writer's type and returns the same value, encoded for the reader's type. @throws RangeError if it would change */
export type Conversion = (input: AvroInput) => AvroInput;

const unitDigits: Readonly<Record<string, number>> = { millis: 3, micros: 6, nanos: 9 };

/** Undefined if the stored value can be used as it is. */
export function conversionOf(reader: AvroTypeNode, writer: AvroTypeNode): Conversion | 'impossible' | undefined {
  const [to, from] = [logicalTypeOf(reader), logicalTypeOf(writer)];
  if (to === undefined || from === undefined || reader.kind === 'union' || writer.kind === 'union') return undefined;
  if (to === from && (to !== 'decimal' || wholeProp(reader, 'scale') === wholeProp(writer, 'scale'))) return undefined;
  if (to.endsWith('decimal') && from.endsWith('decimal')) return decimalConversion(decimalOf(reader, to), decimalOf(writer, from));
  const [toUnit, fromUnit] = [unitOf(to), unitOf(from)];
  if (toUnit === undefined || toUnit.family !== fromUnit?.family) return 'impossible';
  const factor = 10n ** BigInt(Math.abs(toUnit.digits - fromUnit.digits));
  const isFiner = toUnit.digits > fromUnit.digits;
  return (input) => {
    const units = input.bigLong();
    const converted = isFiner ? units * factor : units / factor;
    if (isFiner ? BigInt.asIntN(64, converted) !== converted : units % factor !== 0n)
      throw new RangeError(`${units} in ${from} cannot be read as ${to} without changing it`);
    return encoded((output) => output.bigLong(converted));
  };
}

function unitOf(name: string): { readonly family: string; readonly digits: number } | undefined {
  const dash = name.lastIndexOf('-');
  const digits = unitDigits[name.slice(dash + 1)];
  return digits === undefined ? undefined : { family: name.slice(0, dash), digits };
}

function decimalOf(type: Exclude<AvroTypeNode, { kind: 'union' }>, name: string): LogicalValue {
  const [kind, size] = type.kind === 'fixed' ? (['fixed', type.size] as const) : (['bytes', 0] as const);
  const place = { kind, size, precision: wholeProp(type, 'precision'), scale: wholeProp(type, 'scale') };
  return { name, type: avroLogicalTypes[name === 'decimal' ? name : 'big-decimal'], place };
}

function decimalConversion(to: LogicalValue, from: LogicalValue): Conversion {
  return (input) => {
    const text = from.type.fromAvro(input.view(from.place.kind === 'fixed' ? from.place.size : input.long()), from.place);
    const bytes = to.type.toAvro(text, to.place) as Uint8Array;
    return encoded((output) => {
      if (to.place.kind === 'bytes') output.long(bytes.length);
      output.bytes(bytes);
    });
  };
}

function encoded(write: (output: AvroOutput) => void): AvroInput {
  const output = new AvroOutput(32);
  output.start(0);
  write(output);
  return new AvroInput(output.finish(0), 0);
}
