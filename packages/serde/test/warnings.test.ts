import { expect, onTestFinished, test, vi } from 'vitest';
import { z } from 'zod';
import { defineTopic, jsonSerializer, silenceWarnings } from '../src/index.js';
import { FakeRegistry } from './fake-registry.js';

const schema = z.string().transform((text) => new Date(text));
const LOCAL = '2026-07-01T10:00:00';

test('the process gets a warning with its code, once for each topic', async () => {
  const emit = vi.spyOn(process, 'emitWarning').mockReturnValue();
  onTestFinished(() => emit.mockRestore());
  const first = defineTopic('first', { value: schema, writes: 'input' });
  for (const topic of [first, first, defineTopic('second', { value: schema, writes: 'input' })]) await topic.encode({ value: LOCAL });
  expect(emit.mock.calls).toEqual(['first', 'second'].map((name) => [expect.stringContaining(name), 'MillraceWarning', 'MLR_LOCAL_TIME']));
});

test('a silenced warning does not reach onWarning, and the record is the same', async () => {
  const onWarning = vi.fn();
  const write = () => jsonSerializer({ registry: new FakeRegistry().client(), schema, writes: 'input', onWarning }).serialize('t', LOCAL);
  const record = await write();
  onTestFinished(silenceWarnings('MLR_LOCAL_TIME'));
  expect(await write()).toEqual(record);
  expect(onWarning.mock.calls).toEqual([[expect.stringContaining('a time without an offset')]]);
});
