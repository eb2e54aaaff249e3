/** The options of a share consumer. Names and defaults are Kafka's, in camelCase. */
import { booleanOption, numberOption, valueText, type OptionTable } from '@millrace/config/options';
import { clientOptionTable, type ClientOptions } from '@millrace/network-client';
import { checkSharedOptions } from '@millrace/network-client';
import type { AcknowledgementResult } from './acknowledgement-results.js';
import { checkAssumedConfigs, type AssumedConfigs, type ConfigValues } from './group-settings.js';

export type ShareAcknowledgementMode = 'implicit' | 'explicit';
export type ShareAcquireMode = 'batch_optimized' | 'record_limit';

/** The options of a share consumer, besides those of every client. */
export interface ShareConsumerOptions extends ClientOptions {
  /** The share group. Required. */
  groupId: string;
  /**
   * With `'implicit'`, `processed` or `commit` accepts the records of a poll. With `'explicit'`, you acknowledge each record.
   * Default: `'implicit'`.
   */
  shareAcknowledgementMode?: ShareAcknowledgementMode | undefined;
  /**
   * With `'batch_optimized'` the broker locks whole batches, and with `'record_limit'` at most `maxPollRecords`. Default: automatic, only
   * the records that the consumer can begin soon.
   */
  shareAcquireMode?: ShareAcquireMode | undefined;
  /**
   * For brokers other than Millrace: the values of group settings that the consumer may not read, or whose defaults you accept. It changes
   * no setting. Default: none.
   */
  assumedConfigs?: AssumedConfigs | undefined;
  /**
   * Called with the outcome of acknowledgements, as `{ topic, partition, offsets, error }` for each partition. Default: a warning reports
   * expired locks and failed acknowledgements.
   */
  acknowledgementCommitCallback?: (results: readonly AcknowledgementResult[]) => void;
  /** The maximum number of records that one `poll` returns. Default: 500. */
  maxPollRecords?: number | undefined;
  /** A consumer that does not poll for this long leaves its group. In `run`, a longer call counts as stuck. Default: 300000 ms. */
  maxPollIntervalMs?: number | undefined;
  /** How much data the broker waits for before it responds to a fetch. Default: 1 byte. */
  fetchMinBytes?: number | undefined;
  /** How long the broker waits for `fetchMinBytes`. Default: 500 ms. */
  fetchMaxWaitMs?: number | undefined;
  /** The limit for a fetch response. One batch is always returned, however large. Default: 52428800 bytes (50 MiB). */
  fetchMaxBytes?: number | undefined;
  /** Lets the broker create a subscribed topic that does not exist. Default: false. */
  allowAutoCreateTopics?: boolean | undefined;
  /** The rack of this consumer. Default: `''`. */
  clientRack?: string | undefined;
  /** Verifies the checksum of every batch. Default: true. */
  checkCrcs?: boolean | undefined;
}

export interface ShareConsumerSettings {
  groupId: string;
  isExplicit: boolean;
  /** Null if the option is not set. */
  shareAcquireMode: ShareAcquireMode | null;
  assumedConfigs: ConfigValues;
  acknowledgementCommitCallback: (results: readonly AcknowledgementResult[]) => void;
  /** The application has set that callback. */
  hasCommitCallback: boolean;
  maxPollRecords: number;
  maxPollIntervalMs: number;
  fetchMinBytes: number;
  fetchMaxWaitMs: number;
  fetchMaxBytes: number;
  allowAutoCreateTopics: boolean;
  clientRack: string;
  checkCrcs: boolean;
}

export const shareConsumerOptionTable: OptionTable<ShareConsumerOptions> = {
  ...clientOptionTable,
  groupId: { type: 'string' },
  shareAcknowledgementMode: { type: "'implicit' | 'explicit'", default: 'implicit' },
  shareAcquireMode: { type: "'batch_optimized' | 'record_limit'", default: 'batch_optimized' },
  assumedConfigs: { type: '{ [setting]: value }', kafka: '–' },
  acknowledgementCommitCallback: { type: '(results) => void', kafka: '–' },
  maxPollRecords: { type: 'number', default: 500, min: 1 },
  maxPollIntervalMs: { type: 'number', default: 300_000, min: 1 },
  fetchMinBytes: { type: 'number', default: 1 },
  fetchMaxWaitMs: { type: 'number', default: 500 },
  fetchMaxBytes: { type: 'number', default: 52_428_800 },
  allowAutoCreateTopics: { type: 'boolean', default: false },
  clientRack: { type: 'string', default: '' },
  checkCrcs: { type: 'boolean', default: true },
};

/** What consumers set and share consumers cannot. The group has a setting instead, where one is named. */
const refused: Readonly<Record<string, string>> = {
  autoOffsetReset: 'share.auto.offset.reset',
  isolationLevel: 'share.isolation.level',
  sessionTimeoutMs: 'share.session.timeout.ms',
  heartbeatIntervalMs: 'share.heartbeat.interval.ms',
  enableAutoCommit: '',
  groupInstanceId: '',
  groupProtocol: '',
  groupRemoteAssignor: '',
  partitionAssignors: '',
};

/** Checks the options and fills in the defaults. @throws TypeError or RangeError naming the option */
export function shareConsumerSettings(options: ShareConsumerOptions): ShareConsumerSettings {
  for (const [name, value] of Object.entries(options ?? {})) {
    if (value === undefined || !Object.hasOwn(refused, name)) continue;
    const instead = refused[name] === '' ? '' : `. Set ${refused[name]} of the group with 'millrace configs --group'`;
    throw new TypeError(`${name}: cannot be set for a share group${instead}`);
  }
  // An option of the other consumer would seem to work here.
  checkSharedOptions('new ShareConsumer()', options, shareConsumerOptionTable, ['producer', 'admin']);
  const number = (name: keyof ShareConsumerOptions): number => numberOption(shareConsumerOptionTable, options, name);
  const boolean = (name: keyof ShareConsumerOptions): boolean => booleanOption(shareConsumerOptionTable, options, name);
  const { groupId, shareAcquireMode = null, acknowledgementCommitCallback = () => {} } = options;
  if (typeof groupId !== 'string' || groupId === '')
    throw new TypeError(`groupId=${valueText(groupId)}: expected the name of a share group`);
  if (typeof acknowledgementCommitCallback !== 'function')
    throw new TypeError(`acknowledgementCommitCallback: expected a function, got ${valueText(acknowledgementCommitCallback)}`);
  return {
    groupId,
    isExplicit: oneOf('shareAcknowledgementMode', options.shareAcknowledgementMode ?? 'implicit', ['implicit', 'explicit']) === 'explicit',
    shareAcquireMode:
      shareAcquireMode === null ? null : oneOf<ShareAcquireMode>('shareAcquireMode', shareAcquireMode, ['batch_optimized', 'record_limit']),
    assumedConfigs: checkAssumedConfigs(options.assumedConfigs ?? {}),
    acknowledgementCommitCallback,
    hasCommitCallback: options.acknowledgementCommitCallback !== undefined,
    maxPollRecords: number('maxPollRecords'),
    maxPollIntervalMs: number('maxPollIntervalMs'),
    fetchMinBytes: number('fetchMinBytes'),
    fetchMaxWaitMs: number('fetchMaxWaitMs'),
    fetchMaxBytes: number('fetchMaxBytes'),
    allowAutoCreateTopics: boolean('allowAutoCreateTopics'),
    clientRack: options.clientRack ?? '',
    checkCrcs: boolean('checkCrcs'),
  };
}

function oneOf<Value extends string>(name: string, value: Value, known: readonly Value[]): Value {
  if (!known.includes(value)) throw new TypeError(`${name}=${valueText(value)}: expected ${known.map((each) => `'${each}'`).join(' or ')}`);
  return value;
}
