/**
 * The requests that a scheduler reads from partition 0 of a schedule topic. A request has the key, value and headers of the scheduled record,
 * after a header that says what to do with them. Schedule topics are stored data, so a later release must read this format.
 */
import { checkOptionNames, valueText } from '@millrace/config/options';
import { serialized, type SignalOptions } from '@millrace/network-client';
import type { Random } from '@millrace/platform';
import { isDate } from '@millrace/platform/value-kinds';
import { encodeRecordSize, ErrorCode, KafkaError, type RecordHeader } from '@millrace/protocol/internal';
import { ensureRecord, headerEntries, type ProducerRecord } from './producer-record.js';
import { scheduleTopicOf } from '@millrace/config/schedule-topics';

/** When to write a record. It needs either `delayMs` or `at`. A time in the past means as soon as possible. */
export interface ScheduleOptions extends SignalOptions {
  delayMs?: number | undefined;
  /** A `Date`, or milliseconds since the epoch. A time before the year 2000 is refused. */
  at?: Date | number | undefined;
  /** Replaces the pending record of the same topic that has this ID. Default: a random ID. */
  id?: string | undefined;
}

export interface ScheduledRecord {
  /** For `cancelScheduled`, or to replace the record. */
  readonly id: string;
  /** When it is due, in milliseconds since the epoch. */
  readonly at: number;
}

export type ScheduleCommand =
  | { readonly type: 'schedule'; readonly id: string; readonly at: number; readonly partition?: number | undefined }
  | { readonly type: 'cancel'; readonly id: string }
  /** From the scheduler to itself: deliver the records that are due at this time. */
  | { readonly type: 'deliver'; readonly at: number };

export const SCHEDULE_HEADER = 'millrace.schedule';
const MAX_ID_LENGTH = 1_000;
/** With this limit, each pending record fits into a batch of the scheduler's changelog. */
const MAX_SCHEDULED_BYTES = 1_000_000;
/** The scheduler stores two lengths for each header. */
const STORED_HEADER_BYTES = 8;
/** A number of seconds that is taken for milliseconds is a time in January 1970, and the record would be delivered at once. */
const EARLIEST_DATE_MS = Date.UTC(2000, 0);
const LATEST_DATE_MS = 8.64e15;

/** One partition gives all requests for an ID one order, also after partitions are added. */
export function requestOf(
  target: string,
  command: ScheduleCommand,
  record: Omit<ProducerRecord<unknown, unknown>, 'topic'> = { value: null },
): ProducerRecord<unknown, unknown> {
  const headers = [[SCHEDULE_HEADER, JSON.stringify(command)] as const, ...headerEntries(record.headers ?? [])];
  const isSerialized = command.type !== 'schedule' || serialized in record;
  const { key, value } = record;
  return { topic: scheduleTopicOf(target), partition: 0, key, value, headers, ...(isSerialized && { [serialized]: true }) };
}

/** Checks the arguments of `schedule`. @throws TypeError or RangeError */
export function scheduledOf(
  record: ProducerRecord<unknown, unknown>,
  options: ScheduleOptions,
  nowMs: number,
  random: Random,
): ScheduledRecord {
  ensureRecord(record, 'schedule');
  checkOptionNames<ScheduleOptions>('schedule', options, { delayMs: {}, at: {}, id: {}, signal: {} }, '{ delayMs: 60_000 }');
  const { delayMs, at, id = randomId(random) } = options;
  if (record.timestamp !== undefined)
    throw new TypeError(
      'schedule: a scheduled record gets the time of its delivery as its timestamp. Remove timestamp, and use the option at',
    );
  if ((delayMs === undefined) === (at === undefined)) throw new TypeError('schedule: expected exactly one of the options delayMs and at');
  const givenMs = isDate(at) ? at.getTime() : at === undefined ? delayMs : at;
  const dueMs = typeof givenMs === 'number' ? Math.ceil(givenMs + (at === undefined ? nowMs : 0)) : Number.NaN;
  if (!(Math.abs(dueMs) <= LATEST_DATE_MS))
    throw new RangeError(
      at === undefined
        ? `schedule: delayMs=${valueText(delayMs)}: expected a number of milliseconds`
        : `schedule: at=${valueText(at)}: expected a valid Date, or milliseconds since the epoch`,
    );
  if (at !== undefined && dueMs < EARLIEST_DATE_MS)
    throw new RangeError(
      `schedule: at=${dueMs} is ${new Date(dueMs).toISOString()}: expected a time from the year 2000 on, in milliseconds since the epoch. Multiply seconds by 1000, or use delayMs`,
    );
  return { id: checkedId('schedule', id), at: Math.max(nowMs, dueMs) };
}

/** It has 120 random bits in about half the length of a UUID, because a scheduler keeps each ID in memory twice. */
function randomId(random: Random): string {
  return btoa(String.fromCharCode(...random.bytes(15)))
    .replaceAll('+', '-')
    .replaceAll('/', '_');
}

/** @throws TypeError */
export function checkedId(caller: string, id: unknown): string {
  if (typeof id === 'string' && id !== '' && id.length <= MAX_ID_LENGTH) return id;
  throw new TypeError(`${caller}: id=${valueText(id)}: expected a string of 1 to ${MAX_ID_LENGTH} characters`);
}

/** `headers` include that of the command. @throws KafkaError */
export function checkRequestSize(key: Uint8Array | null, value: Uint8Array | null, headers: readonly RecordHeader[]): void {
  const bytes = encodeRecordSize(key, value, headers) + STORED_HEADER_BYTES * headers.length;
  if (bytes > MAX_SCHEDULED_BYTES)
    throw new KafkaError(
      ErrorCode.MESSAGE_TOO_LARGE,
      `schedule: a record of ${bytes} bytes exceeds the limit of ${MAX_SCHEDULED_BYTES} bytes`,
    );
}
