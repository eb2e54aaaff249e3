import { readOptions } from '@millrace/connect/internal';
import { expect, test } from 'vitest';
import { gapRemedyOf, oldRowsRemedy, signalAdvice } from '../src/capture/advice.js';
import { captureOptions } from '../src/capture/options.js';
import { report } from '../src/capture/findings.js';
import { IncrementalSnapshot } from '../src/capture/incremental-snapshot.js';
import { CaptureSetup } from '../src/capture/setup.js';
import { parseSignal } from '../src/capture/signals.js';

function setupOf(given) {
  const config = { 'topic.prefix': 'shop', ...given };
  return new CaptureSetup(readOptions(captureOptions, config), config, 'schema', null);
}

const topic = { 'signal.enabled.channels': 'kafka', 'signal.kafka.bootstrap.servers': '127.0.0.1:1' };
const outbox = { transforms: 'route', 'transforms.route.type': 'io.debezium.transforms.outbox.EventRouter' };
const mixed = { ...outbox, 'transforms.route.predicate': 'isOutbox' };
const DATA = '{"data-collections":["public.t"],"type":"incremental"}';
const RECORD = `with the key shop and the value {"type":"execute-snapshot","data":${DATA}}.`;

test.each([
  [topic, `send a record to the topic shop-signal ${RECORD}`],
  [{ ...topic, 'signal.kafka.topic': 'signals' }, `send a record to the topic signals ${RECORD}`],
  [{}, `set signal.enabled.channels=kafka and signal.kafka.bootstrap.servers, and then send a record to the topic shop-signal ${RECORD}`],
  [{ 'signal.data.collection': 'public.s' }, `insert a row into public.s with a new ID, the type execute-snapshot and the data ${DATA}.`],
  [{ ...topic, ...mixed }, `send a record to the topic shop-signal ${RECORD} A snapshot of an outbox table publishes its events again.`],
])('says how to send a signal with %j', (config, advice) => {
  expect(signalAdvice(setupOf(config), 'public.t', true)).toBe(`To signal, ${advice}`);
});

test.each(['public.Post', 'public.a,b', 'public.a(b', 'public.a"b"c', "public.o'x $1", 'public.a\\b', 'public.[x]+', 'public.größe'])(
  'the printed signal selects the table %s',
  (table) => {
    const { type, data } = JSON.parse(/\{.*\}/.exec(signalAdvice(setupOf(topic), table))[0]);
    const { tables, isBlocking } = parseSignal(type, JSON.stringify(data));
    expect([tables(table), tables(`${table}s`), tables('public.a'), isBlocking]).toEqual([true, false, false, true]);
  },
);

test.each([
  [{}, ['empty the copies']],
  [{ 'snapshot.mode': 'no_data' }, ['If no consumer keeps a copy']],
  [{ 'snapshot.include.collection.list': 'public.t' }, ['If no consumer keeps a copy']],
  [{ 'keep.copies.equal': 'true' }, ['truncate.rewritten.tables']],
  [{ 'keep.copies.equal': 'true', 'truncate.rewritten.tables': 'true' }, ['after a truncate event']],
  [outbox, ['repeats the events', 'no_data']],
  [{ ...topic, ...outbox }, ['repeats the events', 'no_data', 'records of shop-signal']],
  [topic, ['empty the copies', 'records of shop-signal']],
  [mixed, ['empty the copies', 'repeats the events']],
  [{ ...outbox, 'keep.copies.equal': 'true' }, ['truncate.rewritten.tables', 'repeats the events']],
])('the remedy for a gap with %j has %j', (config, parts) => {
  const remedy = gapRemedyOf(setupOf(config));
  expect(remedy).toMatch(/^Set snapshot\.mode=when_needed/);
  expect(
    remedy.match(
      /empty the copies|after a truncate event|If no consumer keeps a copy|truncate\.rewritten\.tables|repeats the events|no_data|records of shop-signal/g,
    ),
  ).toEqual(parts);
});

test.each([
  ['public.t', 'When the copies of this table have caught up, empty them'],
  [null, 'When the copies have caught up, empty them'],
])('the advice for %s empties no copy that its signal does not refill', (table, advice) => {
  expect(oldRowsRemedy(setupOf(topic), table, true)).toContain(advice);
});

test('a note with many causes keeps its advice within the 2,000 characters that are stored', () => {
  const notes = [];
  const context = { reportDamage: async (_subject, reason) => void notes.push(reason) };
  const causes = Array.from({ length: 200 }, (_, index) => `the column c${index} was converted`);
  const progress = { incremental: new IncrementalSnapshot(null) };
  report(
    { context, progress, setup: setupOf(mixed) },
    { fact: 'values changed', table: `${'s'.repeat(63)}.${'t'.repeat(63)}`, causes, hasKey: true },
  );
  expect(notes).toEqual([expect.stringMatching(/^(?=.{0,2000}$).*execute-snapshot/)]);
});
