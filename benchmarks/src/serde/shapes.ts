/** The records of the typed topics. Each shape stresses another part of a serializer. */
import {
  choice,
  code,
  count,
  currency,
  CURRENCY,
  dictionary,
  flag,
  list,
  measurement,
  nullable,
  price,
  record,
  timestamp,
  uuid,
  words,
  type Field,
} from './fields.js';

const columns = [words(3), count(1_000_000), price, timestamp, flag, words(6, 'unicode')];

export const shapes = {
  click: record('Click', {
    id: uuid,
    at: timestamp,
    kind: choice('Kind', ['VIEW', 'CLICK', 'SCROLL', 'LEAVE']),
    page: words(4),
    user: nullable(count(1_000_000)),
    isMobile: flag,
  }),
  order: record('Order', {
    id: code('ORD', 10),
    placedAt: timestamp,
    status: choice('Status', ['NEW', 'PAID', 'SHIPPED']),
    currency,
    customer: record('Customer', { id: uuid, name: words(3, 'unicode'), street: words(4, 'unicode'), phone: nullable(code('TEL', 9)) }),
    lines: list(record('Line', { sku: code('SKU', 6), title: words(6), quantity: count(20), price }), 10),
  }),
  metrics: record('Metrics', {
    device: uuid,
    labels: dictionary(words(2), 8),
    series: list(record('Series', { name: words(2), from: timestamp, values: list(measurement, 100) }), 10),
  }),
  article: record('Article', {
    id: uuid,
    title: words(10, 'unicode'),
    paragraphs: list(words(300, 'unicode'), 20),
    comments: list(record('Comment', { author: words(2), at: timestamp, text: words(40) }), 10),
  }),
  row: record('Row', {
    id: code('ROW', 8),
    ...Object.fromEntries(Array.from({ length: 60 }, (_, index) => [`column_${index}`, nullable(columns[index % columns.length]!)])),
  }),
} satisfies Record<string, Field>;

export type Shape = keyof typeof shapes;

/** The same values in each run. They pass through JSON, as the body of a request would, and can leave out what has a default. */
export function valuesOf(shape: Shape, total: number, hasDefaults: boolean): unknown[] {
  let state = 1;
  // Two steps of Lehmer's generator fill the 53 bits of a double.
  const step = (): number => (state = (state * 48_271) % 0x7fff_ffff) / 0x7fff_ffff;
  const random = (): number => (step() + step() / 0x7fff_ffff) % 1;
  const kept = (_name: string, value: unknown): unknown => (value === CURRENCY && !hasDefaults ? undefined : value);
  return Array.from({ length: total }, (): unknown => JSON.parse(JSON.stringify(shapes[shape].make(random), kept)));
}
