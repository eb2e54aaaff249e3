/** Which values a column stores unchanged. Databases round numbers and times without an error, so the sink has to know. */
import type { Data } from '@millrace/connect';
import { compareDecimals, parseDecimal, withScale, type Decimal } from '@millrace/text/decimal';
import { shortestFloat } from '@millrace/text/java-numbers';
import { scalarOf, standardType, type Cell } from './cells.js';

export type Capacity =
  /** The bounds apply to the part before the point. Null: there are none. */
  | { readonly kind: 'exact'; readonly scale: number; readonly bounds: readonly [min: bigint, max: bigint] | null }
  | { readonly kind: 'float'; readonly bits: 32 | 64 }
  /** `digits` follow the seconds. A `timestamptz` converts the offset of a value, and the others drop it. */
  | { readonly kind: 'date' | 'time' | 'timestamp' | 'timestamptz'; readonly digits: number }
  | { readonly kind: 'text'; readonly length: number; readonly isPadded: boolean }
  /** SQLite's numeric columns store anything, but turn text that looks like a number into an integer or a double. */
  | { readonly kind: 'dynamic'; readonly hasIntegers: boolean }
  | { readonly kind: 'array'; readonly element: Capacity }
  | { readonly kind: 'boolean' | 'uuid' | 'json' | 'other' };

/** From best to worst. A `foreign` value is of another type, so the database converts or refuses it. It refuses an `overflow`. */
const fits = ['exact', 'foreign', 'rounded', 'overflow'] as const;
export type Fit = (typeof fits)[number];

/** Every decimal with this many digits survives the way through a double. */
const DOUBLE_DIGITS = 15;
/** The scale of MySQL's widest decimal. */
const WIDE_SCALE = 30;
const MICRO_DIGITS = 6;
const integerBits = new Map(Object.entries({ tinyint: 8, smallint: 16, mediumint: 24, int: 32, integer: 32, bigint: 64 }));
const timePattern = /^(\d{4,}-\d\d-\d\d)?(?:[ T]?(-?\d{2,3}:\d\d(?::\d\d)?)(?:\.(\d+))?)?(Z|[+-]\d\d(?::?\d\d)?)?(?: BC)?$/;
const uuidPattern = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i;
const other: Capacity = { kind: 'other' };

/** Reads a type of standard SQL, such as `numeric(6,2)`. A dialect first translates the names that mean something else in it. */
export function capacityOf(type: string): Capacity {
  if (type.endsWith('[]')) return { kind: 'array', element: capacityOf(type.slice(0, -2)) };
  const [size, scale = 0] = /\(([-\d, ]+)\)/.exec(type)?.[1]!.split(',').map(Number) ?? [];
  const name = type.replace(/\(.*\)| unsigned| zerofill| without time zone/g, '');
  const bits = integerBits.get(name);
  if (bits !== undefined) {
    const count = 1n << BigInt(bits);
    return { kind: 'exact', scale: 0, bounds: type.includes(' unsigned') ? [0n, count - 1n] : [-count / 2n, count / 2n - 1n] };
  }
  switch (name) {
    case 'numeric':
    case 'decimal': {
      if (size === undefined) return { kind: 'exact', scale: Infinity, bounds: null };
      const max = 10n ** BigInt(Math.max(size - scale, 0)) - 1n;
      return { kind: 'exact', scale, bounds: [type.includes(' unsigned') ? 0n : -max, max] };
    }
    case 'real':
      return { kind: 'float', bits: 32 };
    case 'double':
    case 'double precision':
      return { kind: 'float', bits: 64 };
    case 'date':
      return { kind: name, digits: 0 };
    case 'time':
    case 'timestamp':
    case 'timestamptz':
      return { kind: name, digits: size ?? MICRO_DIGITS };
    case 'timestamp with time zone':
      return { kind: 'timestamptz', digits: size ?? MICRO_DIGITS };
    case 'text':
    case 'varchar':
    case 'character varying':
      return { kind: 'text', length: size ?? Infinity, isPadded: false };
    case 'char':
    case 'character':
      return { kind: 'text', length: size ?? 1, isPadded: true };
    case 'boolean':
    case 'uuid':
    case 'json':
      return { kind: name };
    default:
      return name === 'jsonb' ? { kind: 'json' } : other;
  }
}

/** Whether a column keeps its values when its type changes. Bounds count only for integers: a database refuses to overflow a decimal. */
export function contains(wide: Capacity, narrow: Capacity): boolean {
  switch (wide.kind) {
    case 'text':
      return !wide.isPadded && (narrow.kind !== 'text' || wide.length > narrow.length);
    case 'exact':
      if (narrow.kind === 'float') return wide.scale >= WIDE_SCALE;
      if (narrow.kind !== 'exact') return narrow.kind === 'boolean';
      if (wide.scale > 0 || wide.bounds === null) return wide.scale >= narrow.scale;
      return narrow.scale <= 0 && narrow.bounds !== null && wide.bounds[0] <= narrow.bounds[0] && wide.bounds[1] >= narrow.bounds[1];
    case 'float':
      if (narrow.kind !== 'exact') return narrow.kind === 'float' && wide.bits > narrow.bits;
      return wide.bits === 64 && narrow.bounds !== null && String(narrow.bounds[1]).length + narrow.scale <= DOUBLE_DIGITS;
    case 'dynamic':
      return narrow.kind === 'dynamic' && wide.hasIntegers;
    case 'array':
      return narrow.kind === 'array' && contains(wide.element, narrow.element);
    case 'time':
    case 'timestamp':
    case 'timestamptz': {
      const kinds = { time: ['time'], timestamp: ['date', 'timestamp'], timestamptz: ['date', 'timestamp', 'timestamptz'] }[wide.kind];
      return 'digits' in narrow && kinds.includes(narrow.kind) && wide.digits >= narrow.digits;
    }
    default:
      return false;
  }
}

export function fitOf(cell: Cell, capacity: Capacity): Fit {
  const { schema, value } = cell;
  if (value === null) return 'exact';
  switch (capacity.kind) {
    case 'text':
      return capacity.length === Infinity ? 'exact' : fitOfText(String(scalarOf(cell)), capacity);
    case 'exact':
    case 'float':
    case 'dynamic':
      return fitOfNumber(cell, capacity);
    case 'array':
      if (!Array.isArray(value)) return 'foreign';
      return value.reduce((worst: Fit, element: Data) => {
        const inner = Array.isArray(element) ? capacity : capacity.element;
        const fit = fitOf({ schema: schema?.valueSchema ?? null, value: element }, inner);
        return fits.indexOf(fit) > fits.indexOf(worst) ? fit : worst;
      }, 'exact');
    case 'boolean':
      return typeof value === 'boolean' ? 'exact' : 'foreign';
    case 'uuid':
      return typeof value === 'string' && uuidPattern.test(value) ? 'exact' : 'foreign';
    case 'json':
      // Any other value would be stored in quotes.
      return standardType(cell) === 'json' || ['number', 'bigint', 'boolean'].includes(typeof scalarOf(cell)) ? 'exact' : 'foreign';
    case 'other':
      return isPlainText(cell) ? 'foreign' : 'exact';
    default:
      return fitOfTime(cell, capacity);
  }
}

/** Text that stands for nothing else, such as a decimal or an interval. */
export function isPlainText({ schema, value }: Cell): boolean {
  return typeof value === 'string' && (schema === null || (schema.type === 'string' && schema.name === null));
}

function fitOfText(text: string, { length, isPadded }: Extract<Capacity, { kind: 'text' }>): Fit {
  if (text.length <= length) return isPadded && text.endsWith(' ') ? 'foreign' : 'exact';
  // A database cuts off spaces without an error. It counts code points, of which each has at most two code units.
  const rest = Array.from(text.slice(0, 2 * length + 1)).slice(length);
  return rest.length === 0 ? 'exact' : rest.every((character) => character === ' ') ? 'rounded' : 'overflow';
}

function fitOfNumber(cell: Cell, capacity: Extract<Capacity, { kind: 'exact' | 'float' | 'dynamic' }>): Fit {
  const value = scalarOf(cell);
  const isSingle = cell.schema?.type === 'float32';
  if (typeof value === 'boolean') return 'exact';
  if (typeof value === 'number' && capacity.kind !== 'exact')
    if (capacity.kind === 'dynamic' || capacity.bits === 64 || isSingle || !Number.isFinite(value)) return 'exact';
  if (typeof value === 'number' && capacity.kind === 'exact' && capacity.scale >= 0 && Number.isInteger(value))
    return isWithin(value, capacity.bounds) ? 'exact' : 'overflow';
  const text = isSingle ? String(shortestFloat(value as number)) : value instanceof Uint8Array ? '' : String(value);
  const number = parseDecimal(text.trim());
  if (number === null) return capacity.kind === 'dynamic' ? 'exact' : 'foreign';
  const stored = storedNumber(number, text, capacity);
  if (stored === null) return 'overflow';
  if (compareDecimals(stored, number) !== 0) return 'rounded';
  // A 32-bit float reads as 0.1, but shows further digits once its column is widened.
  if (capacity.kind === 'float' && capacity.bits === 32 && Math.fround(Number(text)) !== Number(text)) return 'foreign';
  // As a number, the text `007` keeps its value but loses its zeros.
  const isRespelled = isPlainText(cell) && (stored.scale !== number.scale || !/^-?(?:0|[1-9]\d*)(?:\.\d+)?$/.test(text));
  return isRespelled ? 'foreign' : 'exact';
}

/** Null if the number is out of range. Surplus digits are cut off, which is enough to notice them. */
function storedNumber(number: Decimal, text: string, capacity: Extract<Capacity, { kind: 'exact' | 'float' | 'dynamic' }>): Decimal | null {
  if (capacity.kind === 'exact') {
    if (!isWithin(withScale(number, 0).unscaled, capacity.bounds)) return null;
    return capacity.scale === Infinity ? number : withScale(number, capacity.scale);
  }
  const isInteger = number.scale === 0 && BigInt.asIntN(64, number.unscaled) === number.unscaled;
  if (capacity.kind === 'dynamic' && capacity.hasIntegers && isInteger) return number;
  const isSingle = capacity.kind === 'float' && capacity.bits === 32;
  const stored = parseDecimal(String(isSingle ? shortestFloat(Math.fround(Number(text))) : Number(text)));
  return stored === null && capacity.kind === 'dynamic' ? { unscaled: 0n, scale: 0 } : stored;
}

function isWithin(whole: number | bigint, bounds: readonly [bigint, bigint] | null): boolean {
  return bounds === null || (whole >= bounds[0] && whole <= bounds[1]);
}

function fitOfTime(cell: Cell, { kind, digits }: Extract<Capacity, { digits: number }>): Fit {
  const { schema, value } = cell;
  const isDuration = kind === 'time' && schema?.name?.endsWith('Duration') === true;
  const text = scalarOf(isDuration ? { schema: { ...schema, name: schema.name!.replace('Duration', 'Time') }, value } : cell);
  if (typeof text !== 'string' || standardType(cell) === 'numeric') return 'foreign';
  if (text === 'infinity' || text === '-infinity') return 'exact';
  const [, date, clock, fraction = '', zone = ''] = timePattern.exec(text) ?? [];
  if (kind === 'time' ? clock === undefined : date === undefined) return 'foreign';
  const losesPart = kind === 'time' ? date !== undefined : kind === 'date' && /[1-9]/.test(clock ?? '');
  const losesZone = kind !== 'timestamptz' && /[1-9]/.test(zone);
  return losesPart || losesZone || /[1-9]/.test(fraction.slice(digits)) ? 'rounded' : 'exact';
}
