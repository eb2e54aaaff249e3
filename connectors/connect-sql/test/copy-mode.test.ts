import { readOptions } from '@millrace/connect/internal';
import { expect, test } from 'vitest';
import { captureOptions, copyingByDefault } from '../src/capture/options.js';

test.each([
  [{}, true],
  [{ 'snapshot.mode': 'when_needed' }, true],
  [{ 'snapshot.altered.tables': 'true', 'snapshot.added.tables': 'false' }, true],
  [{ 'keep.copies.equal': 'true', 'snapshot.mode': 'no_data' }, true],
  [{ 'keep.copies.equal': 'false' }, false],
  [{ 'snapshot.mode': 'no_data' }, false],
  [{ 'snapshot.mode': 'never' }, false],
  [{ 'snapshot.altered.tables': 'false' }, false],
  [{ 'snapshot.added.tables': 'false' }, false],
  [{ transforms: 'route', 'transforms.route.type': 'io.debezium.transforms.outbox.EventRouter' }, false],
])('with %j, a class of Millrace has keep.copies.equal=%s and the defaults that follow it', (given, isOn) => {
  const config = { 'topic.prefix': 'shop', ...given };
  expect(readOptions(copyingByDefault(captureOptions), config)).toEqual(
    readOptions(captureOptions, { ...config, 'keep.copies.equal': String(isOn) }),
  );
});
