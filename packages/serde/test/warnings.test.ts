import { expect, onTestFinished, test, vi } from 'vitest';
import { z } from 'zod';
import { defineTopic, jsonSerializer, silenceWarnings } from '../src/index.js';
import { FakeRegistry } from './fake-registry.js';

const schema = z.object({ price: z.number().transform((euros) => euros * 100) });

test('the process gets a warning with its code, once for each topic', async () => {
  const emit = vi.spyOn(process, 'emitWarning').mockReturnValue();
  onTestFinished(() => emit.mockRestore());
  const first = defineTopic('first', { value: schema });
  for (const topic of [first, first, defineTopic('second', { value: schema })]) await topic.encode({ value: { price: 2 } });
  expect(emit.mock.calls).toEqual(
    ['first', 'second'].map((name) => [expect.stringContaining(name), 'MillraceWarning', 'MLR_WRITES_INPUT']),
  );
});

test('a silenced warning does not reach onWarning, and the record is the same', async () => {
  const onWarning = vi.fn();
  const write = () => jsonSerializer({ registry: new FakeRegistry().client(), schema, onWarning }).serialize('t', { price: 2 });
  const record = await write();
  onTestFinished(silenceWarnings('MLR_WRITES_INPUT'));
  expect(await write()).toEqual(record);
  expect(onWarning.mock.calls).toEqual([[expect.stringContaining('records hold the input there')]]);
});
