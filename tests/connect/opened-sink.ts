/** A sink without a worker, for tests that need more than `testSink`: each failed attempt, `preCommit`, the clock and the signal. */
import { readFileSync } from 'node:fs';
import { readOptions, type Config, type Data, type SinkConnector, type SinkRecord, type SinkTask } from '@millrace/connect';
import { enforceRules } from '@millrace/connect/internal';
import { nodePlatform, type Platform } from '@millrace/platform';
import { onTestFinished } from 'vitest';

export const silentPlatform: Platform = nodePlatform({ log: { level: 'silent' } });

export interface OpenedSink {
  readonly task: SinkTask;
  /** The errors of the skipped records. */
  readonly skipped: string[];
  /** The test sets the time. */
  readonly time: { nowMs: number };
  readonly stopping: AbortController;
}

/** The sink stops at the end of the test. */
export async function openSink(connector: SinkConnector, config: Config, endOffset = Infinity): Promise<OpenedSink> {
  enforceRules(connector, config);
  const opened = { skipped: [] as string[], time: { nowMs: Date.now() }, stopping: new AbortController() };
  const task = await connector.open({
    options: readOptions(connector.options, config),
    config,
    signal: opened.stopping.signal,
    platform: { ...silentPlatform, clock: { ...silentPlatform.clock, now: () => opened.time.nowMs } },
    logger: silentPlatform.logger,
    endOffsetOf: async () => endOffset,
    sleep: async () => {},
    skip: async (_record, error) => void opened.skipped.push(error.message),
  });
  onTestFinished(() => task.stop?.());
  return { ...opened, task };
}

/** Records of partition 0 from offset 0 on. */
export function recordsOf(
  topic: string,
  values: readonly Data[],
  more: (offset: number) => Partial<SinkRecord> = () => ({}),
): SinkRecord[] {
  const empty = { partition: 0, keySchema: null, key: null, valueSchema: null, timestamp: null, headers: [] };
  return values.map((value, offset) => ({ ...empty, topic, offset, value, ...more(offset) }));
}

/** The configs in the curl commands of the README of a package. */
export function readmeConfigs(name: string): Config[] {
  const readme = readFileSync(new URL(`../../connectors/${name}/README.md`, import.meta.url), 'utf8');
  return Array.from(readme.matchAll(/-d '([^']+)'/g), ([, json]) => JSON.parse(json!) as Config);
}
