/** The geometric types of PostgreSQL and PostGIS, with shapes in the format "well-known binary", and the vectors of pgvector. */
import { type DataObject, type Schema, schemaOf } from '@millrace/connect';
import { dataStruct as struct, geometrySchema as geometry, pointSchema as point, type ValueType } from '@millrace/connect-sql/internal';

const POINT = 1;
const LINE_STRING = 2;
const POLYGON = 3;
const HAS_SRID = 0x2000_0000;
const [double, bytes, srid] = [schemaOf('float64'), schemaOf('bytes'), schemaOf('int32', { isOptional: true })];

export const geometricTypes: ReadonlyMap<string, ValueType> = new Map(
  Object.entries<ValueType>({
    point: ofNumbers(point, pointOf),
    line: ofNumbers(struct('geometry.Line', 'Geometry (LINE)', { a: double, b: double, c: double }), ([a, b, c]) => ({
      a: a!,
      b: b!,
      c: c!,
    })),
    circle: ofNumbers(struct('geometry.Circle', 'Geometry (CIRCLE)', { center: point, radius: double }), (all) => ({
      center: pointOf(all),
      radius: all[2]!,
    })),
    lseg: ofNumbers(geometry, (all) => shape([LINE_STRING], all, { type: 'lseg' })),
    path: ofNumbers(geometry, (all, text) => shape([LINE_STRING], all, { type: 'path', closed: String(text.startsWith('(')) })),
    box: ofNumbers(geometry, (all) =>
      shape(
        [POLYGON, 1],
        [0, 1, 0, 3, 2, 3, 2, 1, 0, 1].map((index) => all[index]!),
        { type: 'box' },
      ),
    ),
    polygon: ofNumbers(geometry, (all) => {
      const isClosed = all[0] === all.at(-2) && all[1] === all.at(-1);
      return shape([POLYGON, 1], isClosed ? all : [...all, all[0]!, all[1]!], { type: 'polygon' });
    }),
    geometry: { schema: geometry, read: (text) => ({ ...postgis(text), extensions: null }) },
    geography: { schema: struct('geometry.Geography', 'Geography', { wkb: bytes, srid }), read: postgis },
    vector: { schema: schemaOf('array', { name: 'io.debezium.data.DoubleVector', version: 1, valueSchema: double }), read: numbersOf },
    halfvec: {
      schema: schemaOf('array', { name: 'io.debezium.data.FloatVector', version: 1, valueSchema: schemaOf('float32') }),
      read: numbersOf,
    },
    sparsevec: ofNumbers(
      struct('SparseDoubleVector', 'Sparse double vector', {
        dimensions: schemaOf('int16'),
        vector: schemaOf('map', { keySchema: schemaOf('int16'), valueSchema: double }),
      }),
      (all) => ({
        dimensions: all.at(-1)!,
        vector: new Map(Array.from({ length: all.length >> 1 }, (_pair, index) => [all[2 * index]!, all[2 * index + 1]!])),
      }),
    ),
  }),
);

function numbersOf(text: string): number[] {
  return (text.match(/[\w.+-]+/g) ?? []).map(Number);
}

function ofNumbers(schema: Schema, read: (numbers: number[], text: string) => DataObject): ValueType {
  return { schema, read: (text) => read(numbersOf(text), text) };
}

function pointOf([x, y]: readonly number[]): DataObject {
  return { x: x!, y: y!, wkb: binary([POINT], [x!, y!]), srid: null };
}

function shape(header: readonly number[], coordinates: readonly number[], more: DataObject): DataObject {
  return { wkb: binary([...header, coordinates.length / 2], coordinates), srid: null, extensions: more };
}

function binary(header: readonly number[], coordinates: readonly number[]): Buffer {
  const wkb = Buffer.alloc(1 + header.length * 4 + coordinates.length * 8);
  let at = wkb.writeUInt8(1);
  for (const number of header) at = wkb.writeUInt32LE(number, at);
  for (const coordinate of coordinates) at = wkb.writeDoubleLE(coordinate, at);
  return wkb;
}

function postgis(hex: string): DataObject {
  const wkb = Buffer.from(hex, 'hex');
  const int = (at: number): number => (wkb[0] === 1 ? wkb.readInt32LE(at) : wkb.readInt32BE(at));
  return { wkb, srid: (int(1) & HAS_SRID) === 0 ? null : int(5) };
}
