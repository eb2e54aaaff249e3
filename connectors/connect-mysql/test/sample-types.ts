/** Every type of column, with literals at its limits. A pair also has the value that a record must have, with the options of `exactly`. */
import type { Flavor } from '@millrace/tests/connect/binlog-server.js';

type Sample = string | [literal: string, value: unknown];

export const exactly = { 'bigint.unsigned.handling.mode': 'precise', 'enable.time.adjuster': 'false' };

const numbers = (...values: (number | bigint)[]): Sample[] => values.map((value) => [String(value), value]);
const decimals = (...values: string[]): Sample[] => values.map((value) => [value, value]);
const texts = (...values: string[]): Sample[] => values.map((value) => [`'${value}'`, value]);
const nulls = (...values: string[]): Sample[] => values.map((value) => [`'${value}'`, null]);
const bytes = (...values: string[]): Sample[] => values.map((hex) => [`x'${hex}'`, Buffer.from(hex, 'hex')]);
const shape = (text: string): string => `ST_GeomFromText('${text}')`;
const many = Array.from({ length: 300 }, (_, index) => `'l${index}'`);

const common: Record<string, Sample[]> = {
  tinyint: numbers(-128, 127, 0),
  'tinyint unsigned': numbers(255),
  smallint: numbers(-32_768, 32_767),
  'smallint unsigned': numbers(65_535),
  mediumint: numbers(-8_388_608, 8_388_607),
  'mediumint unsigned': numbers(16_777_215),
  integer: numbers(-2_147_483_648, 2_147_483_647),
  'int unsigned': numbers(4_294_967_295),
  'int(6) zerofill': numbers(42),
  bigint: numbers(-(2n ** 63n), 2n ** 63n - 1n, 9_007_199_254_740_993n, 5),
  'bigint unsigned': decimals('18446744073709551615', '7'),
  boolean: ['1', '0'],
  float: [
    ['1.5', 1.5],
    ['16777215', 16_777_215],
    ['0.1', Math.fround(0.1)],
  ],
  'float(7,2)': [['1.25', 1.25], '1.23'],
  'float(30)': numbers(0.1),
  double: numbers(0.1, -1.7976931348623157e308, 5e-300, 123_456_789.125),
  real: numbers(2.5),
  decimal: decimals('-9999999999', '0'),
  'decimal(65,30)': decimals(`${'9'.repeat(35)}.${'9'.repeat(30)}`, `-0.${'0'.repeat(29)}1`, `-1000000000.${'123456789'.repeat(3)}000`),
  'numeric(5,5)': decimals('0.00001', '-0.99999'),
  'decimal(18,9)': decimals('-123456789.987654321', '1.000000000'),
  'decimal(6,2) zerofill': decimals('1.50'),
  bit: [
    ['1', true],
    ['0', false],
  ],
  'bit(10)': [
    ["b'1000000001'", Buffer.of(1, 2)],
    ['1', Buffer.of(1, 0)],
  ],
  'bit(64)': [['18446744073709551615', Buffer.alloc(8, 255)], '0'],
  year: numbers(1901, 2155, 0),
  date: [
    ["'1970-01-11'", 10],
    ["'9999-12-31'", 2_932_896],
    "'1000-01-01'",
    ["'0001-01-01'", -719_162],
    "'0000-00-00'",
    "'2020-00-10'",
    "'2021-02-31'",
  ],
  time: [["'838:59:59'", 3_020_399e6], ["'-838:59:59'", -3_020_399e6], ["'00:00:00'", 0], "'12:34:56'"],
  'time(1)': [["'-00:00:00.1'", -100_000], "'01:02:03.4'"],
  'time(4)': [["'-01:00:00.0001'", -3_600_000_100], "'01:02:03.4'"],
  'time(6)': [["'-00:00:01.000001'", -1_000_001], "'23:59:59.999999'"],
  datetime: [["'1969-12-31 23:59:59'", -1_000], "'9999-12-31 23:59:59'", "'0000-00-00 00:00:00'", "'0050-01-01 00:00:00'"],
  'datetime(3)': [["'1970-01-01 00:00:00.012'", 12], "'2024-02-29 10:00:00.5'"],
  'datetime(6)': [["'9999-12-31 23:59:59.999999'", 253_402_300_799_999_999n], "'2000-01-01 00:00:00'"],
  timestamp: [["'2038-01-19 03:14:07'", '2038-01-19T03:14:07Z'], "'0000-00-00 00:00:00'"],
  'timestamp(5)': [["'1970-01-01 00:00:01.00001'", '1970-01-01T00:00:01.00001Z'], "'2020-01-01 00:00:00'"],
  'char(5)': [["'a  '", 'a'], ...texts('', 'ž😀')],
  'char(255)': texts('😀'.repeat(255)),
  'varchar(10)': texts('a ', '', '\uFEFFx'),
  'varchar(300)': texts('é'.repeat(300)),
  'nvarchar(5)': texts('ž'),
  tinytext: texts('tiny'),
  text: texts('line\nline'),
  mediumtext: [["REPEAT('m', 70000)", 'm'.repeat(70_000)]],
  longtext: texts('long'),
  'varchar(9) CHARSET latin1': texts('é€ÿ', '\u0081'),
  'text CHARSET cp1251': texts('Привет'),
  'char(9) CHARSET koi8r': texts('мир'),
  'varchar(9) CHARSET sjis': texts('日本ｶﾅa'),
  'varchar(9) CHARSET ujis': texts('日本é'),
  'varchar(9) CHARSET gbk': texts('中文?'),
  'char(4) CHARSET ucs2': texts('žā'),
  'varchar(4) CHARSET utf16': texts('😀a'),
  'char(4) CHARSET utf32': texts('😀a'),
  'binary(4)': [["x'0100'", Buffer.of(1, 0, 0, 0)], ...bytes('ff202020')],
  'varbinary(4)': bytes('', '00ff00'),
  tinyblob: bytes('80'),
  blob: bytes('fbfe'),
  longblob: bytes('00'),
  "enum('a','b c','it''s','ž')": [...texts('a', 'b c', 'ž'), ["'it''s'", "it's"], ["'other'", '']],
  "enum('x,y','z')": texts('x,y'),
  [`enum(${many.join()})`]: texts('l299'),
  "set('a','b','c')": texts('', 'a,c'),
  [`set(${many.slice(0, 64).join()})`]: texts('l0,l63'),
  json: [
    ...texts('null', '"a"', '18446744073709551615', '-9223372036854775808'),
    `'{"a":[1,-2,70000,true,null,1.5,"é"],"bb":{}}'`,
    "JSON_ARRAY(REPEAT('j', 70000), 70000, -1)",
  ],
  point: [shape('POINT(1 2)'), "ST_GeomFromText('POINT(3 4)', 3857)"],
  geometry: [shape('LINESTRING(0 0,1 1)')],
  polygon: [shape('POLYGON((0 0,1 0,1 1,0 0))')],
  geometrycollection: [shape('GEOMETRYCOLLECTION(POINT(1 1))')],
};

export const sampleTypes: Record<Flavor, Record<string, Sample[]>> = {
  mysql: {
    ...common,
    'varchar(9) CHARSET gb18030': texts('中😀a'),
    'vector(2)': [["STRING_TO_VECTOR('[1.5,-2]')", [1.5, -2]]],
    'json /* with types of columns */': [
      "JSON_ARRAY(CAST(1.50 AS DECIMAL(5,2)), DATE'2020-01-02', TIME'-01:02:03.5', TIMESTAMP'2020-01-02 03:04:05.000006', x'00ff', 1e100)",
    ],
  },
  mariadb: {
    ...common,
    uuid: texts('123e4567-e89b-12d3-a456-426655440001', '00112233-4455-4677-8899-aabbccddee00'),
    inet4: texts('10.0.0.0'),
    inet6: texts('2001:db8::1', '::ffff:10.0.0.1', '::'),
    'text COMPRESSED': [...texts('', 'short'), ["REPEAT('c', 500)", 'c'.repeat(500)]],
    'varchar(600) COMPRESSED': [["REPEAT('c', 500)", 'c'.repeat(500)]],
    'varbinary(255) COMPRESSED': bytes('01'),
  },
};

const rare: Record<string, Sample[]> = {
  date: [["'0000-01-01'", -719_528], ...nulls('0000-00-00', '2020-00-10', '2020-10-00', '2021-02-29', '1900-02-29', '2021-04-31')],
  'datetime(6)': nulls('2021-02-31 01:02:03.4', '0000-00-00 01:02:03', '2020-00-00 00:00:00'),
  'timestamp(3)': nulls('0000-00-00 00:00:00'),
  float: ['3.402823466e38', '1e-45', '-0e0'],
  'double(20,3)': ['1.001', '12345678901234.567'],
  'char(4) CHARSET utf16le': texts('😀a', '†'),
  'char(4) CHARSET binary': bytes('ff202020'),
  "enum('a\\\\b','c\\nd','')": [
    ['1', 'a\\b'],
    ['2', 'c\nd'],
    ['3', ''],
  ],
  "enum('é','€') CHARSET latin1": texts('é', '€'),
  "enum('é','b') CHARSET binary": texts('é'),
  "enum('😀','😎','why?') COLLATE utf8mb4_bin": texts('😀', '😎', 'why?'),
  "set('b','it''s) 😀')": [['3', "b,it's) 😀"]],
  "set('','a')": ['1', '2', '3'],
};

/** Values for which only the server is the oracle, because Debezium changes many of them. */
export const rareTypes: Record<Flavor, Record<string, Sample[]>> = {
  mysql: rare,
  mariadb: {
    ...rare,
    'year(2)': numbers(1970, 2000, 2069),
    uuid: texts('00000000-0000-0000-0000-000000000000', 'ffffffff-ffff-ffff-ffff-ffffffffffff', '018f3a2b-7c4d-7e5f-8a6b-202020202020'),
    inet4: texts('0.0.0.0', '255.255.255.255', '10.32.32.32'),
    inet6: texts('::1', '1::', '::10.0.0.1', '::ffff:0.0.0.0', '1:0:0:2::3', '1:2:3:4:5:6:7:2020'),
    'varchar(254) COMPRESSED CHARSET latin1': texts('', 'é', 'é'.repeat(254)),
    'varchar(255) COMPRESSED CHARSET latin1': texts('', 'é', 'é'.repeat(255)),
    'tinyblob COMPRESSED': bytes('', '00', '80', 'ff'.repeat(250)),
    'longtext COMPRESSED CHARSET utf16': [["REPEAT('😀', 70000)", '😀'.repeat(70_000)]],
  },
};

export const literalOf = (sample: Sample): string => (typeof sample === 'string' ? sample : sample[0]);
