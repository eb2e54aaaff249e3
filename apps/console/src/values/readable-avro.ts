/**
 * Avro's JSON encoding has a decimal as its bytes and a time as a count, which nobody can edit. This converts that encoding to one with
 * `"12.30"` and `"2026-08-22T10:11:12.123Z"`, and back.
 */
import { type AvroTypeNode, JsonNumber as SchemaNumber, logicalTypeOf } from '@millrace/schema';
import { avroLogicalTypes, type AvroLogicalTypeName, type LogicalTypePlace } from '@millrace/serde';
import { type Json, JsonNumber } from '@millrace/text';

interface Logical {
  readonly name: AvroLogicalTypeName;
  readonly place: LogicalTypePlace;
}

type Convert = (logical: Logical, json: Json) => Json;

const fractionDigits: Readonly<Record<string, number>> = { 'timestamp-millis': 3, 'timestamp-micros': 6, 'timestamp-nanos': 9 };

export function readableAvro(type: AvroTypeNode, json: Json): Json {
  return converted(type, json, readable, '');
}

/** @throws TypeError with the path of a wrong value */
export function encodableAvro(type: AvroTypeNode, json: Json): Json {
  return converted(type, json, encodable, '');
}

export function branchName(type: AvroTypeNode): string {
  return 'name' in type ? type.name.full : type.kind;
}

/** What does not fit its type stays as it is, for the serializer to refuse. */
function converted(type: AvroTypeNode, json: Json, convert: Convert, path: string): Json {
  const members = (typeOf: (name: string) => AvroTypeNode | undefined): Json =>
    json instanceof Map
      ? new Map(
          Array.from(json, ([name, member]) => {
            const own = typeOf(name);
            return [name, own === undefined ? member : converted(own, member, convert, `${path}.${name}`)];
          }),
        )
      : json;
  if (type.kind === 'record') return members((name) => type.fields.find((field) => field.name === name)?.type);
  if (type.kind === 'map') return members(() => type.values);
  if (type.kind === 'array')
    return Array.isArray(json) ? json.map((item, index) => converted(type.items, item, convert, `${path}[${index}]`)) : json;
  if (type.kind === 'union') return json === null ? null : convertedUnion(type.branches, json, convert, path);
  const logical = logicalOf(type);
  try {
    return logical === null ? json : convert(logical, json);
  } catch (error) {
    throw new TypeError(`${path.slice(1) || logical?.name}: ${(error as Error).message}`, { cause: error });
  }
}

function convertedUnion(branches: readonly AvroTypeNode[], json: Json, convert: Convert, path: string): Json {
  const [[name, member] = ['', null]] = json instanceof Map && json.size === 1 ? json : [];
  const named = branches.find((branch) => branchName(branch) === name);
  if (named !== undefined) return new Map([[name, converted(named, member, convert, path)]]);
  const candidates = branches.filter(({ kind }) => kind !== 'null');
  if (candidates.length === 1) return new Map([[branchName(candidates[0]!), converted(candidates[0]!, json, convert, path)]]);
  // Without its branch, "12.30" would be taken for five bytes.
  if (!candidates.some((branch) => hasLogical(branch, new Set()))) return json;
  throw new TypeError(`${path.slice(1) || 'union'}: name the branch, as in { "${branchName(candidates[0]!)}": … }`);
}

/** A value without a readable form, such as a day in the year 100,000, stays a number. */
function readable({ name, place }: Logical, json: Json): Json {
  const digits = fractionDigits[name];
  try {
    if (digits !== undefined) return instantText(BigInt((json as JsonNumber).text), digits);
    const type = avroLogicalTypes[name];
    const base =
      typeof json === 'string' ? Buffer.from(json, 'latin1') : (type.isWide === true ? BigInt : Number)((json as JsonNumber).text);
    return type.fromAvro(base, place) as string;
  } catch (error) {
    if (json instanceof JsonNumber) return json;
    throw error;
  }
}

function encodable({ name, place }: Logical, json: Json): Json {
  if (json instanceof JsonNumber && !name.endsWith('decimal')) return json;
  if (typeof json !== 'string' && !(json instanceof JsonNumber)) throw new TypeError(`expected a text for the type ${name}`);
  const digits = fractionDigits[name];
  const base = digits === undefined ? avroLogicalTypes[name].toAvro(String(json), place) : instantOf(String(json), digits);
  return base instanceof Uint8Array ? Buffer.from(base).toString('latin1') : new JsonNumber(String(base));
}

function instantText(time: bigint, digits: number): string {
  const unit = 10n ** BigInt(digits);
  const fraction = ((time % unit) + unit) % unit;
  return new Date(Number((time - fraction) / unit) * 1_000).toISOString().replace(/\d{3}Z$/, `${String(fraction).padStart(digits, '0')}Z`);
}

function instantOf(text: string, digits: number): bigint {
  const [, clock = '', fraction = '', zone = ''] =
    /^([+-]?\d{4,6}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d+))?(Z|[+-]\d\d:\d\d)$/.exec(text) ?? [];
  const ms = Date.parse(clock + zone);
  // Date moves a day such as 30 February into the next month.
  if (Number.isNaN(ms) || fraction.length > digits || !new Date(`${clock}Z`).toISOString().startsWith(clock))
    throw new RangeError(`expected a time such as ${instantText(0n, digits)}`);
  return BigInt(ms / 1_000) * 10n ** BigInt(digits) + BigInt(fraction.padEnd(digits, '0'));
}

/** Null for a type whose JSON is readable already, or that has no text. */
function logicalOf(type: AvroTypeNode): Logical | null {
  const name = logicalTypeOf(type);
  if (name === undefined || name === 'duration' || !Object.hasOwn(avroLogicalTypes, name)) return null;
  if (type.kind !== 'int' && type.kind !== 'long' && type.kind !== 'bytes' && type.kind !== 'fixed') return null;
  const [precision = 0, scale = 0] = ['precision', 'scale']
    .map((prop) => type.props.get(prop))
    .map((value) => (value instanceof SchemaNumber ? value.value : 0));
  return { name: name as AvroLogicalTypeName, place: { kind: type.kind, precision, scale, size: type.kind === 'fixed' ? type.size : 0 } };
}

function hasLogical(type: AvroTypeNode, seen: Set<AvroTypeNode>): boolean {
  if (seen.has(type)) return false;
  seen.add(type);
  if (type.kind === 'record') return type.fields.some((field) => hasLogical(field.type, seen));
  if (type.kind === 'union') return type.branches.some((branch) => hasLogical(branch, seen));
  if (type.kind === 'array' || type.kind === 'map') return hasLogical(type.kind === 'map' ? type.values : type.items, seen);
  return logicalOf(type) !== null;
}
