/** The options of a share consumer. Names and defaults are Kafka's, in camelCase. */
import { booleanOption, numberOption, valueText, type OptionTable } from '@millrace/config/options';
import { clientOptionTable, type ClientOptions } from '@millrace/network-client';
import { checkSharedOptions } from '@millrace/network-client';
import type { AcknowledgementResult } from './acknowledgement-results.js';
import { checkAssumedConfigs, type AssumedConfigs, type ConfigValues } from './group-settings.js';

export type ShareAcknowledgementMode = 'implicit' | 'explicit';
export type ShareAcquireMode = 'batch_optimized' | 'record_limit';

/** Defaults and meanings are in docs/reference/client-options.md. */
export interface ShareConsumerOptions extends ClientOptions {
  /** The share group. Required. */
  groupId: string;
  /** Default 'implicit'. */
  shareAcknowledgementMode?: ShareAcknowledgementMode | undefined;
  /** Without it, the consumer locks only the records that it can begin soon. */
  shareAcquireMode?: ShareAcquireMode | undefined;
  /** On other brokers than Millrace: the values of the group's settings that the consumer may not read, or whose defaults you accept. */
  assumedConfigs?: AssumedConfigs | undefined;
  /** Called with the outcome of acknowledgements. */
  acknowledgementCommitCallback?: (results: readonly AcknowledgementResult[]) => void;
  /** Default 500. */
  maxPollRecords?: number | undefined;
  /** A consumer that does not poll for this long leaves its group. Default 300000. */
  maxPollIntervalMs?: number | undefined;
  /** The broker responds when it has this many bytes, or after `fetchMaxWaitMs`. Default 1. */
  fetchMinBytes?: number | undefined;
  /** Default 500. */
  fetchMaxWaitMs?: number | undefined;
  /** Default 52428800. */
  fetchMaxBytes?: number | undefined;
  /** Default false. */
  allowAutoCreateTopics?: boolean | undefined;
  clientRack?: string | undefined;
  /** Default true. */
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
  groupId: { type: 'string', about: 'The share group. Required.' },
  shareAcknowledgementMode: {
    type: "'implicit' | 'explicit'",
    default: 'implicit',
    about: "'implicit': `processed` or `commit` accepts the records of a poll. 'explicit': you acknowledge each record.",
  },
  shareAcquireMode: {
    type: "'batch_optimized' | 'record_limit'",
    default: 'batch_optimized',
    isAutomatic: true,
    about:
      "'record_limit': the broker locks at most `maxPollRecords` for this consumer, and not whole batches. If you leave the option out, the consumer locks only the records that it can begin soon.",
  },
  assumedConfigs: {
    type: '{ [setting]: value }',
    kafka: '–',
    about:
      "On other brokers than Millrace: the values of the group's settings that the consumer may not read, or whose defaults you accept. It changes no setting.",
  },
  acknowledgementCommitCallback: {
    type: '(results) => void',
    kafka: '–',
    about:
      'Called with the outcome of acknowledgements: `{ topic, partition, offsets, error }` for each partition. Without it, the consumer warns of expired locks and failed acknowledgements.',
  },
  maxPollRecords: { type: 'number', default: 500, min: 1, about: 'The maximum number of records that one `poll` returns.' },
  maxPollIntervalMs: { type: 'number', default: 300_000, min: 1, about: 'A consumer that does not poll for this long leaves its group.' },
  fetchMinBytes: {
    type: 'number',
    default: 1,
    about: 'The minimum number of bytes that the broker waits for before it responds to a fetch.',
  },
  fetchMaxWaitMs: { type: 'number', default: 500, about: 'The maximum time that the broker waits for `fetchMinBytes`.' },
  fetchMaxBytes: {
    type: 'number',
    default: 52_428_800,
    about: 'The maximum size of a fetch response. One batch is always returned, however large.',
  },
  allowAutoCreateTopics: { type: 'boolean', default: false, about: 'Lets the broker create a subscribed topic that does not exist.' },
  clientRack: { type: 'string', default: '', about: 'The rack of this consumer.' },
  checkCrcs: { type: 'boolean', default: true, about: 'Verifies the CRC of every batch.' },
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
