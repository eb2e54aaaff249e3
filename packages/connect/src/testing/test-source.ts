/** A source in a test. A record counts as written, and its offset as stored, when the test takes it. */
import type { SettingsInput } from '@millrace/config';
import type { ConnectRecord, SourceConnector, SourcePosition, SourceRecord } from '../connector.js';
import { jsonText, parseJson } from '@millrace/text';
import { MemoryLog } from '../store/connect-log.js';
import { SourceOffsets, type SourceOffset } from '../store/source-offsets.js';
import { connectRecordOf } from '../worker/conversion.js';
import { RecordPositions } from '../worker/record-positions.js';
import { testTask, type TestOptions, type TestTask } from './test-task.js';

/**
 * Prepares a source with the settings of its connector. It starts at the first `take`, after `offsets`. Converters default to JSON.
 * @throws ConfigError that names each wrong option
 */
export async function testSource(
  connector: SourceConnector,
  config: SettingsInput,
  options: TestOptions & { readonly offsets?: readonly SourceOffset[] } = {},
): Promise<SourceUnderTest> {
  const offsets = new SourceOffsets(new MemoryLog());
  await offsets.start();
  await offsets.store(connector.name, options.offsets ?? []);
  return new SourceUnderTest(connector, await testTask(connector, config, options), offsets);
}

export class SourceUnderTest {
  readonly #connector: SourceConnector;
  readonly #task: TestTask;
  readonly #offsets: SourceOffsets;
  readonly #positions: RecordPositions;
  #stopping = new AbortController();
  #records: AsyncGenerator<SourceRecord, void> | null = null;
  #listener: (record: SourceRecord, offset: number) => void = () => {};
  #nextOffset = 0;

  constructor(connector: SourceConnector, task: TestTask, offsets: SourceOffsets) {
    this.#connector = connector;
    this.#task = task;
    this.#offsets = offsets;
    this.#positions = new RecordPositions(task.contextOf(this.#stopping.signal).logger);
  }

  /** As the REST API shows them: `{ partition, offset }` for each partition of the source. */
  get offsets(): readonly SourceOffset[] {
    return this.#offsets.allOf(this.#connector.name);
  }

  /**
   * Waits for the next records, and returns them after the transformations.
   * @throws what the source throws; DataError if a converter refuses a record; Error if the source ends before
   */
  async take(count: number): Promise<ConnectRecord[]> {
    const { conversion, progress } = this.#task;
    const records = (this.#records ??= this.#read());
    const taken: ConnectRecord[] = [];
    while (taken.length < count) {
      const { done, value: record } = await records.next();
      if (done === true) throw new Error(`${this.#connector.name} has ended after ${taken.length} of ${count} records`);
      const transformed = record.isOffsetOnly === true ? null : conversion.transform(connectRecordOf(record), progress);
      if (transformed !== null) {
        conversion.encode(transformed, progress);
        taken.push(transformed);
        this.#listener(record, this.#nextOffset++);
      }
      record.onDone?.(transformed !== null);
      const { partition, offset: given } = this.#positions.of(record);
      // A worker stores offsets as JSON, so nothing else may survive here.
      const offset = parseJson(jsonText(given)) as SourcePosition | null;
      if (partition !== null) await this.#offsets.store(this.#connector.name, [{ partition, offset }]);
    }
    return taken;
  }

  /** Ends the task, and forgets the rest of its batch. Another `take` starts a new task at the stored offsets. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#records?.return();
    this.#records = null;
    this.#stopping = new AbortController();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  async *#read(): AsyncGenerator<SourceRecord, void> {
    let onEnd: (() => Promise<void>) | undefined;
    const batches = this.#connector.read({
      ...this.#task.contextOf(this.#stopping.signal),
      storedOffsets: () => this.offsets,
      offsetOf: (partition) => this.#offsets.of(this.#connector.name, partition),
      onWritten: (listener, end) => {
        this.#listener = listener;
        onEnd = end;
      },
    });
    try {
      for await (const batch of batches) yield* batch;
    } finally {
      await onEnd?.();
    }
  }
}
