/** A sink in a test. */
import { settingTexts, type SettingsInput } from '@millrace/config';
import type { SinkConnector, SinkRecord } from '../connector.js';
import { isRetriable } from '../errors.js';
import { connectRecordOf } from '../worker/conversion.js';
import { testTask, type TestOptions } from './test-task.js';

/** By default it is from partition 0 of the first of `topics`, offsets count from 0, and everything else is null. */
export type TestRecord = Partial<SinkRecord>;

export interface SinkUnderTest extends AsyncDisposable {
  /** What the sink has reported with `skip`. Without `errors.tolerance=all`, `skip` rejects instead. */
  readonly skipped: readonly { readonly record: SinkRecord; readonly error: Error }[];
  /** Transforms the records and gives them to the sink. After a RetriableError it tries again, ten times in all. @throws what the sink throws */
  put(records: readonly TestRecord[]): Promise<void>;
  /** Does what a worker does before it commits offsets. */
  flush(): Promise<void>;
  /** Aborts the signal, flushes and stops, in the order of a worker. */
  stop(): Promise<void>;
}

const MAX_ATTEMPTS = 10;
const REDELIVERY_MS = 1_000;

/** Opens a sink with the settings of its connector. `topics` defaults to `test`. @throws ConfigError that names each wrong option */
export async function testSink(connector: SinkConnector, settings: SettingsInput, options: TestOptions = {}): Promise<SinkUnderTest> {
  const given = settingTexts(settings);
  const { config, conversion, progress, contextOf } = await testTask(
    connector,
    { ...(!('topics.regex' in given) && { topics: 'test' }), ...given },
    options,
  );
  const topic = config['topics']?.split(',')[0]?.trim() ?? 'test';
  const stopping = new AbortController();
  const context = contextOf(stopping.signal);
  const skipped: SinkUnderTest['skipped'][number][] = [];
  const sink = await connector.open({
    ...context,
    async skip(record, error) {
      if (config['errors.tolerance'] !== 'all') throw new Error(`Tolerance exceeded in error handler: ${error.message}`, { cause: error });
      skipped.push({ record, error });
    },
  });
  let offset = 0;
  const put = async (given: readonly TestRecord[]): Promise<void> => {
    const whole = given.map((record) => ({ ...connectRecordOf({ topic, partition: 0 }), offset: offset++, ...record }));
    const records = whole.flatMap((record) => conversion.transformForSink(record, progress) ?? []);
    for (let attempt = 1; records.length > 0; attempt++) {
      try {
        return await sink.put(records);
      } catch (error) {
        if (!isRetriable(error) || attempt === MAX_ATTEMPTS) throw error;
        await context.sleep(REDELIVERY_MS);
      }
    }
  };
  const flush = async (): Promise<void> => sink.flush?.();
  const stop = async (): Promise<void> => {
    if (stopping.signal.aborted) return;
    stopping.abort();
    try {
      await flush();
    } finally {
      await sink.stop?.();
    }
  };
  return { skipped, put, flush, stop, [Symbol.asyncDispose]: stop };
}
