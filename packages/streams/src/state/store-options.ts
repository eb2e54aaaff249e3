/** Checks the options of a state store. */
import { checkOptionNames, valueText } from '@millrace/config/options';
import { checkChoice } from '../arguments.js';
import type { StoreOptions } from './state-store.js';

type Time = 'retentionMs' | 'windowSizeMs' | 'historyRetentionMs';

/** Those of all kinds, because stores may share one object. */
const names = {
  name: {},
  key: {},
  value: {},
  logging: {},
  logConfig: {},
  caching: {},
  retentionMs: {},
  windowSizeMs: {},
  retainDuplicates: {},
  historyRetentionMs: {},
};

/** `times` are required: without its retention, a store would silently keep nothing. @throws TypeError */
export function checkStoreOptions(options: StoreOptions & { name: string } & { [time in Time]?: number }, ...times: Time[]): void {
  checkOptionNames<typeof names>('the options of a store', options, names, '{ name, key, value }');
  const { name } = options;
  if (typeof name !== 'string') throw new TypeError(`the options of a store: name=${valueText(name)}: expected a string`);
  for (const flag of ['logging', 'caching'] as const) checkChoice(`store ${name}: ${flag}`, options[flag], [true, false]);
  for (const time of times) {
    const value = options[time];
    if (typeof value !== 'number' || !(value >= 0))
      throw new TypeError(`store ${name}: ${time}=${valueText(value)}: expected milliseconds as a number`);
  }
}
