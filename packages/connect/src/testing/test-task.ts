/** Prepares a task as a worker does: validation, the division of work, options, converters and transformations. */
import { settingTexts, type SettingsInput } from '@millrace/config';
import { metricsRegistry, nodePlatform, type Platform } from '@millrace/platform';
import { sleep } from '@millrace/platform/waiting';
import type { Connector, TaskContext } from '../connector.js';
import { ConfigError } from '../errors.js';
import { Beans } from '../metrics/beans.js';
import { readOptions, type Config, type OptionTable } from '../options/option.js';
import { validateConnector } from '../options/validate-connector.js';
import { Plugins } from '../plugins.js';
import { Conversion } from '../worker/conversion.js';
import type { Progress } from '../worker/record-errors.js';
import { defaultAllowLists } from '../options/client-policy.js';

export interface TestOptions {
  /** Which of the tasks that the connector defines runs. Default 0. */
  readonly task?: number;
  /** `sleep` in the context ends after at most so many milliseconds. Default 10. */
  readonly maxSleepMs?: number;
  /** Default: this machine. */
  readonly platform?: Platform;
}

export interface TestTask {
  readonly config: Config;
  readonly conversion: Conversion;
  readonly progress: Progress;
  contextOf(signal: AbortSignal): TaskContext<OptionTable>;
}

const worker = { 'key.converter': 'JsonConverter', 'value.converter': 'JsonConverter' };

/** @throws ConfigError that names each wrong option */
export async function testTask(connector: Connector, settings: SettingsInput, options: TestOptions): Promise<TestTask> {
  const { task = 0, maxSleepMs = 10, platform = nodePlatform() } = options;
  const plugins = new Plugins([connector]);
  const given: Config = { name: 'test', ...settingTexts(settings), 'connector.class': connector.name };
  const errors = validateConnector(plugins, given, { ...worker, ...defaultAllowLists([given]) }).configs.flatMap(
    ({ value }) => value.errors,
  );
  if (errors.length > 0) throw new ConfigError(errors.join('\n'));
  const parts = (await connector.tasks?.(readOptions(connector.options, given), Number(given['tasks.max'] ?? 1))) ?? [{}];
  if (parts[task] === undefined)
    throw new ConfigError(`task=${task}: expected less than ${parts.length}, the number of tasks of ${connector.name}`);
  const config = { ...given, ...parts[task] };
  return {
    config,
    conversion: new Conversion(plugins, config, worker, new Beans(metricsRegistry(platform.clock))),
    progress: { stage: 'TRANSFORMATION', className: '' },
    contextOf: (signal) => ({
      options: readOptions(connector.options, config),
      config,
      signal,
      platform,
      logger: platform.logger,
      sleep: (ms) => sleep(platform.timers, Math.min(ms, maxSleepMs), { signal }),
    }),
  };
}
