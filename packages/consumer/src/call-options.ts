/** The options of single calls, which all consumers have. */
import { checkedNumber, checkOptionNames, valueText } from '@millrace/config/options';
import type { SignalOptions } from '@millrace/network-client';
import { checkSignal } from '@millrace/network-client';

export interface PollOptions extends SignalOptions {
  /** How long to wait for records. Default 1000. */
  timeoutMs?: number;
  /** Default `maxPollRecords`. */
  maxRecords?: number;
}

export interface CloseOptions {
  /** How long to wait for the brokers. Default 30000. */
  timeoutMs?: number;
  /** Ends the wait as `timeoutMs` does: the consumer disconnects, and `close` resolves. */
  signal?: AbortSignal | undefined;
}

export type GroupMembershipOperation = 'default' | 'leave_group' | 'remain_in_group';

export interface ConsumerCloseOptions extends CloseOptions {
  /** Whether the member leaves its group, or keeps its partitions until its session ends (KIP-1092). By default only a static one stays. */
  groupMembershipOperation?: GroupMembershipOperation;
}

export interface PollSettings {
  readonly timeoutMs: number;
  readonly maxRecords: number;
  readonly signal: AbortSignal | undefined;
}

/** The options with their defaults. @throws TypeError or RangeError naming the wrong one, and the reason of an aborted signal */
export function pollSettings(options: PollOptions, maxPollRecords: number): PollSettings {
  checkOptionNames<PollOptions>('poll', options, { timeoutMs: {}, maxRecords: {}, signal: {} }, '{ timeoutMs: 1000 }');
  const { timeoutMs = 1_000, maxRecords = maxPollRecords, signal } = options;
  if (!(timeoutMs >= 0)) throw new RangeError(`poll: timeoutMs=${timeoutMs}: expected a number of at least 0`);
  if (maxRecords !== Infinity) checkedNumber('poll: maxRecords', maxRecords, 1);
  checkSignal('poll', signal)?.throwIfAborted();
  return { timeoutMs, maxRecords, signal };
}

/** @throws TypeError or RangeError */
export function closeTimeoutMs(options: CloseOptions): number {
  checkOptionNames<CloseOptions>('close', options, { timeoutMs: {}, signal: {} }, '{ timeoutMs: 5000 }');
  checkSignal('close', options.signal);
  return checkedNumber('close: timeoutMs', options.timeoutMs ?? 30_000, 0);
}

/** @throws TypeError or RangeError */
export function closeSettings(options: ConsumerCloseOptions): [timeoutMs: number, operation: GroupMembershipOperation] {
  checkOptionNames<ConsumerCloseOptions>(
    'close',
    options,
    { timeoutMs: {}, signal: {}, groupMembershipOperation: {} },
    '{ timeoutMs: 5000 }',
  );
  const { groupMembershipOperation: operation = 'default', ...others } = options;
  if (!['default', 'leave_group', 'remain_in_group'].includes(operation))
    throw new TypeError(`close: groupMembershipOperation=${valueText(operation)}: expected 'default', 'leave_group' or 'remain_in_group'`);
  return [closeTimeoutMs(others), operation];
}
