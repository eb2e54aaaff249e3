/** What an instance remembers and logs about calls that are retried, and about dead letters that come back. */
import { nodePlatform } from '@millrace/platform';
import { expect, test } from 'vitest';
import { StreamsBuilder, type FailedAttempt } from '../src/index.js';
import { deadLetterOf, RecordFailures } from '../src/runtime/record-failures.js';
import { warnOfDeadLetterInput } from '../src/runtime/topic-warnings.js';

function instance() {
  const seen: number[] = [];
  const warnings: unknown[] = [];
  const onFailedRecord = ({ attempts }: FailedAttempt) => {
    seen.push(attempts);
    return 'retry';
  };
  const logger = { warn: (_message: string, fields: unknown) => warnings.push(fields) };
  const failures = new RecordFailures(
    { onFailedRecord, deadLetterTopic: null } as never,
    { ...nodePlatform(), logger } as never,
    () => null,
  );
  return { seen, warnings, startTask: () => failures.policy(() => {})! };
}

function failed(attempts: number, differences: Partial<FailedAttempt> = {}): FailedAttempt {
  const place = { taskId: '0_1', processor: 'look-up', topic: 'in', partition: 1, offset: 7, timestamp: 5 };
  const content = { key: Buffer.from('k'), value: null, headers: [] };
  return { ...place, ...content, phase: 'processing', error: new Error('down'), attempts, canRetry: true, ...differences };
}

test('attempts add up over the runs of a task', () => {
  const { seen, startTask } = instance();
  for (const task of [startTask(), startTask(), startTask()]) for (const attempts of [1, 2]) task.decide(failed(attempts));
  expect(seen).toEqual([1, 2, 3, 4, 5, 6]);
});

test.each([{ taskId: '0_2' }, { processor: 'other' }, { topic: 'other' }, { offset: 8 }, { timestamp: 6 }, { key: Buffer.from('l') }])(
  'a call with %j has its own count',
  (differences) => {
    const { seen, startTask } = instance();
    startTask().decide(failed(3));
    startTask().decide(failed(1, differences));
    expect(seen).toEqual([3, 1]);
  },
);

test('only the latest calls are remembered', () => {
  const { seen, startTask } = instance();
  const first = startTask();
  for (let offset = 0; offset <= 2_000; offset++) first.decide(failed(1, { offset }));
  const second = startTask();
  for (const offset of [1, 0]) second.decide(failed(1, { offset }));
  expect(seen.slice(-2)).toEqual([2, 1]);
});

test('the warning names the record that waits', () => {
  const { warnings, startTask } = instance();
  startTask().decide(failed(1));
  expect(warnings).toEqual([{ taskId: '0_1', processor: 'look-up', topic: 'in', partition: 1, offset: 7, attempts: 1, error: 'down' }]);
});

test('a record of the dead-letter topic that cannot be read is not written there again', () => {
  const failures = new RecordFailures({ onFailedRecord: null, deadLetterTopic: 'dead' } as never, nodePlatform(), () => null);
  const { decide } = failures.policy(() => {})!;
  expect(() => decide(failed(1, { topic: 'dead', phase: 'deserialization' }))).toThrow('would come back for ever');
  expect(decide(failed(1, { topic: 'in', phase: 'deserialization' }))).toBe('continue');
  expect(decide(failed(1, { topic: 'dead', phase: 'processing' }))).toBe('continue');
});

test('a dead-letter topic that is an input gets a warning', () => {
  const builder = new StreamsBuilder();
  builder.stream('in').to('out');
  const warnings: unknown[] = [];
  const logger = { warn: (_message: string, fields: unknown) => warnings.push(fields) };
  for (const topic of ['in', 'out']) warnOfDeadLetterInput({ topology: builder.build(), applicationId: 'app', logger } as never, topic);
  expect(warnings).toEqual([{ topic: 'in', code: 'MLR_DEAD_LETTER_INPUT' }]);
});

test('the dead letter of a replayed record has only the headers of its last failure', () => {
  const own = { key: 'trace', value: Buffer.from('1') };
  const first = deadLetterOf({ ...failed(1, { headers: [own] }), isReplayable: true });
  const again = { ...failed(1, { offset: 9 }), isReplayable: false };
  expect(deadLetterOf({ ...again, headers: first.headers })).toEqual(deadLetterOf({ ...again, headers: [own] }));
});
