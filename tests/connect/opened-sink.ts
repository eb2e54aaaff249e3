/** A sink without a worker, for tests that need more than `testSink`: each failed attempt, `preCommit`, the clock and the signal. */
import { readFileSync } from 'node:fs';
import type { Config, Data, OptionTable, SinkConnector, SinkContext, SinkRecord, SinkTask, SourcePosition } from '@millrace/connect';
import { enforceRules, readOptions } from '@millrace/connect/internal';
import { nodePlatform, type LogFields, type Logger, type Platform } from '@millrace/platform';
import { onTestFinished } from 'vitest';

export const silentPlatform: Platform = nodePlatform({ log: { level: 'silent' } });

const { logger } = silentPlatform;
const loggerMethods: Omit<Logger, 'warn'> = {
  level: logger.level,
  debug: (...line) => logger.debug(...line),
  info: (...line) => logger.info(...line),
  error: (...line) => logger.error(...line),
  child: (fields) => logger.child(fields),
};

export interface OpenedSink {
  readonly task: SinkTask;
  /** The errors of the skipped records. */
  readonly skipped: string[];
  /** Each has the message and its fields as JSON. */
  readonly warnings: string[];
  /** The test sets the time. */
  readonly time: { nowMs: number };
  readonly stopping: AbortController;
}

/** The sink stops at the end of the test. Pass the same `notes` again for a restart. */
export async function openSink(
  connector: SinkConnector,
  config: Config,
  endOffset = Infinity,
  notes = new Map<string, SourcePosition>(),
  more: Partial<SinkContext<OptionTable>> = {},
): Promise<OpenedSink> {
  enforceRules(connector, config);
  const opened = { skipped: [] as string[], warnings: [] as string[], time: { nowMs: Date.now() }, stopping: new AbortController() };
  const task = await connector.open({
    options: readOptions(connector.options, config),
    config,
    signal: opened.stopping.signal,
    platform: { ...silentPlatform, clock: { ...silentPlatform.clock, now: () => opened.time.nowMs } },
    logger: {
      ...loggerMethods,
      warn(message: string, fields?: LogFields) {
        opened.warnings.push(`${message} ${JSON.stringify(fields)}`);
        silentPlatform.logger.warn(message, fields);
      },
    },
    notes: {
      refresh: async () => {},
      get: (key) => notes.get(key) ?? null,
      set: async (more) => more.forEach((note, key) => notes.set(key, note)),
    },
    endOffsetOf: async () => endOffset,
    sleep: async () => {},
    skip: async (_record, error) => void opened.skipped.push(error.message),
    ...more,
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
  return configsOfPage(`connectors/${name}/README.md`);
}

/** The configs in the curl commands of a page, whose path is relative to the repository. */
export function configsOfPage(page: string): Config[] {
  const text = readFileSync(new URL(`../../${page}`, import.meta.url), 'utf8');
  return Array.from(text.matchAll(/-d '([^']+)'/g), ([, json]) => JSON.parse(json!) as Config);
}
