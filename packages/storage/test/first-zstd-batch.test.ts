import { codecById, ensureCodec, ZSTD } from '@millrace/protocol/internal';
import { expect, onTestFinished, test, vi } from 'vitest';
import { asClient, batchOf, newLog } from './world.js';

test.each([
  ['in place if it can be loaded', true, 0],
  ['in a thread if it cannot', false, 1],
])('waits for the library of zstd, and checks the first such batch %s', async (_name, loads, tasks) => {
  await ensureCodec(ZSTD);
  const log = await newLog();
  const batch = batchOf(['a'], { codec: ZSTD });
  onTestFinished(() => void vi.restoreAllMocks());
  const zstd = codecById(ZSTD) as Required<ReturnType<typeof codecById>>;
  const isLoaded = vi.spyOn(zstd, 'isLoaded', 'get').mockReturnValue(false);
  vi.spyOn(zstd, 'load').mockImplementation(() =>
    loads ? Promise.resolve().then(() => void isLoaded.mockReturnValue(true)) : Promise.reject(new Error('no WebAssembly')),
  );
  const [decompress, run] = [vi.spyOn(zstd, 'decompress'), vi.spyOn(log.environment.compute, 'run')];
  const checked = log.checkAhead(batch, asClient);
  expect(decompress).not.toHaveBeenCalled();
  expect(await checked).toMatchObject({ refusal: null });
  expect(run).toHaveBeenCalledTimes(tasks);
});
