/** The options `mongo.errors.*` replace those of the worker for the errors of these connectors. */
import type { Config } from '@millrace/connect';

export interface Tolerance {
  readonly isTolerant: boolean;
  readonly logs: boolean;
}

export function toleranceOf(config: Config): Tolerance {
  const read = (name: string): string | undefined => (config[`mongo.${name}`] ?? config[name])?.trim().toLowerCase();
  return { isTolerant: ['all', 'data'].includes(read('errors.tolerance') ?? 'none'), logs: read('errors.log.enable') !== 'false' };
}
