/**
 * The part of OpenTelemetry's protocol that client telemetry uses (KIP-714): numbers as gauges and sums.
 *
 *     MetricsData { 1: ResourceMetrics { 2: ScopeMetrics { 2: Metric } } }
 *     Metric { 1: name, 5: Gauge { 1: point }, 7: Sum { 1: point, 2: temporality, 3: isMonotonic } }
 *     point { 2: startTime, 3: time, 4: double, 6: int64, 7: KeyValue { 1: key, 2: AnyValue { 1: string, 3: int64 } } }
 */
import { ProtocolError } from '@millrace/protocol/internal';

export interface MetricPoint {
  readonly name: string;
  readonly attributes: Readonly<Record<string, string>>;
  readonly value: number;
  /** A sum grows: it is a total since the start of the client, or since the last push if it is a delta. */
  readonly kind: 'gauge' | 'total' | 'delta';
}

const VARINT = 0;
const FIXED64 = 1;
const LENGTH_DELIMITED = 2;
const FIXED32 = 5;
const temporality = { delta: 1, total: 2 } as const;
const NANOSECONDS_PER_MS = 1_000_000n;
/** A field can take two bytes. A push of 1 MiB from a real client needs a third of this. */
const MAX_FIELDS_READ = 1_000_000;
/** For the message that is being decoded. */
let fieldsLeft = 0;
const utf8 = new TextDecoder();
const encoder = new TextEncoder();

/** @param startedMs when the sums began to grow */
export function encodeMetrics(points: readonly MetricPoint[], startedMs: number, nowMs: number): Uint8Array {
  const byName = new Map<string, MetricPoint[]>();
  for (const point of points) {
    const others = byName.get(point.name);
    if (others === undefined) byName.set(point.name, [point]);
    else others.push(point);
  }
  const times = joined([time(2, startedMs), time(3, nowMs)]);
  const metrics = Array.from(byName, ([name, own]) => {
    const { kind } = own[0]!;
    const data = own.map(({ attributes, value }) => message(1, [times, double(4, value), ...Object.entries(attributes).map(attribute)]));
    const sum = kind === 'gauge' ? [] : [number(2, temporality[kind]), number(3, 1)];
    return message(2, [text(1, name), message(kind === 'gauge' ? 5 : 7, [...data, ...sum])]);
  });
  return message(1, [message(2, metrics)]);
}

/** @throws ProtocolError for damaged bytes. Histograms and the like are left out */
export function decodeMetrics(bytes: Uint8Array): MetricPoint[] {
  const points: MetricPoint[] = [];
  fieldsLeft = MAX_FIELDS_READ;
  for (const resource of fields(bytes, 1))
    for (const scope of fields(resource, 2)) for (const metric of fields(scope, 2)) readMetric(metric, points);
  return points;
}

function readMetric(metric: Uint8Array, into: MetricPoint[]): void {
  const [nameBytes] = fields(metric, 1);
  if (nameBytes === undefined) return;
  const name = utf8.decode(nameBytes);
  for (const gauge of fields(metric, 5)) for (const point of fields(gauge, 1)) into.push(readPoint(name, point, 'gauge'));
  for (const sum of fields(metric, 7)) {
    let kind: 'total' | 'delta' = 'total';
    for (const { field, value } of parse(sum)) if (field === 2 && value === BigInt(temporality.delta)) kind = 'delta';
    for (const point of fields(sum, 1)) into.push(readPoint(name, point, kind));
  }
}

function readPoint(name: string, bytes: Uint8Array, kind: MetricPoint['kind']): MetricPoint {
  let value = 0;
  const attributes: Record<string, string> = {};
  for (const part of parse(bytes)) {
    if (part.field === 4 && typeof part.value === 'bigint') value = doubleOf(part.value);
    else if (part.field === 6 && typeof part.value === 'bigint') value = Number(BigInt.asIntN(64, part.value));
    else if (part.field === 7 && part.value instanceof Uint8Array) {
      const [key] = fields(part.value, 1);
      const [any] = fields(part.value, 2);
      if (key === undefined || any === undefined) continue;
      const label = utf8.decode(key);
      for (const { field, value: of } of parse(any))
        if (field <= 3) attributes[label] = of instanceof Uint8Array ? utf8.decode(of) : String(of);
    }
  }
  return { name, attributes, value, kind };
}

interface Field {
  readonly field: number;
  /** A number, or the bytes of a text or message. */
  readonly value: bigint | Uint8Array;
}

/** The messages or texts in a field. */
function fields(bytes: Uint8Array, wanted: number): Uint8Array[] {
  const found: Uint8Array[] = [];
  for (const { field, value } of parse(bytes)) if (field === wanted && value instanceof Uint8Array) found.push(value);
  return found;
}

function* parse(bytes: Uint8Array): Generator<Field, void, void> {
  let at = 0;
  const readVarint = (): bigint => {
    let result = 0n;
    for (let shift = 0n; shift < 70n; shift += 7n) {
      const byte = bytes[at++];
      if (byte === undefined) break;
      result |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) return result;
    }
    throw damaged();
  };
  const take = (length: number): number => {
    if (length > bytes.length - at) throw damaged();
    at += length;
    return at - length;
  };
  while (at < bytes.length) {
    if (--fieldsLeft < 0) throw new ProtocolError('malformed', `the metrics have more than ${MAX_FIELDS_READ} fields`);
    const tag = Number(readVarint());
    const field = Math.floor(tag / 8);
    switch (tag % 8) {
      case VARINT:
        yield { field, value: readVarint() };
        break;
      case FIXED64:
        yield { field, value: new DataView(bytes.buffer, bytes.byteOffset + take(8), 8).getBigUint64(0, true) };
        break;
      case LENGTH_DELIMITED: {
        const length = Number(readVarint());
        const start = take(length);
        yield { field, value: bytes.subarray(start, start + length) };
        break;
      }
      case FIXED32:
        take(4);
        break;
      default:
        throw damaged();
    }
  }
}

function damaged(): ProtocolError {
  return new ProtocolError('malformed', 'the metrics are not in the format of OpenTelemetry');
}

function doubleOf(bits: bigint): number {
  const view = new DataView(new ArrayBuffer(8));
  view.setBigUint64(0, bits);
  return view.getFloat64(0);
}

function number(field: number, value: number): Uint8Array {
  const bytes: number[] = [];
  let rest = value;
  for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) bytes.push((rest % 0x80) | 0x80);
  return Uint8Array.of(field * 8 + VARINT, ...bytes, rest);
}

function message(field: number, parts: readonly Uint8Array[]): Uint8Array {
  const length = parts.reduce((sum, part) => sum + part.length, 0);
  // The length is written as a number is, after a tag of its own.
  return joined([Uint8Array.of(field * 8 + LENGTH_DELIMITED), number(0, length).subarray(1), ...parts]);
}

function text(field: number, value: string): Uint8Array {
  return message(field, [encoder.encode(value)]);
}

function attribute([key, value]: [string, string]): Uint8Array {
  return message(7, [text(1, key), message(2, [text(1, value)])]);
}

function time(field: number, ms: number): Uint8Array {
  const bytes = new Uint8Array(9).fill(field * 8 + FIXED64);
  new DataView(bytes.buffer).setBigUint64(1, BigInt(Math.floor(ms)) * NANOSECONDS_PER_MS, true);
  return bytes;
}

function double(field: number, value: number): Uint8Array {
  const bytes = new Uint8Array(9).fill(field * 8 + FIXED64);
  new DataView(bytes.buffer).setFloat64(1, value, true);
  return bytes;
}

function joined(parts: readonly Uint8Array[]): Uint8Array {
  const all = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }
  return all;
}
