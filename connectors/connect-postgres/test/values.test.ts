/** Values of PostgreSQL become Connect's data, and the same values again. The long tests do it with a server. */
import { parseJson } from '@millrace/connect/internal';
import { documentOf } from '@millrace/connect-sql/internal';
import { expect, test } from 'vitest';
import { postgresDialect } from '../src/dialect.js';
import { typeOf } from '../src/column-types.js';

const MICROS = 0.000_001;

test.each([
  [1082, -1, '2024-02-29', 19_782, 'date', '2024-02-29'],
  [1082, -1, '0044-03-15 BC', -735_160, 'date', '0044-03-15 BC'],
  [1083, -1, '23:59:59.999999', 86_400 / MICROS - 1, 'time', '23:59:59.999999'],
  [1114, -1, '1969-12-31 23:59:59.5', -500_000, 'timestamp', '1969-12-31 23:59:59.500000'],
  [1114, 3, '1970-01-01 00:00:01.5', 1_500, 'timestamp', '1970-01-01 00:00:01.500000'],
  [1114, -1, 'infinity', 9_223_372_036_825_200_000n, 'timestamp', 'infinity'],
  [1184, -1, '2024-02-29 12:00:00.123456+00', '2024-02-29T12:00:00.123456Z', 'timestamptz', '2024-02-29T12:00:00.123456Z'],
  [1700, ((6 << 16) | 2) + 4, '12.50', '12.50', 'numeric', '12.50'],
  [20, -1, '9223372036854775807', 9_223_372_036_854_775_807n, 'bigint', 9_223_372_036_854_775_807n],
  [1007, -1, '{1,NULL,3}', [1, null, 3], 'integer[]', [1, null, 3]],
])('type %i with modifier %i: %s', (typeOid, typeMod, text, data, type, json) => {
  const { schema, read } = typeOf(typeOid, typeMod);
  expect(read(text)).toEqual(data);
  expect(postgresDialect.columnType({ schema, value: null }, false)).toBe(type);
  expect(parseJson(documentOf({ schema, value: read(text) }))).toEqual(json);
});
