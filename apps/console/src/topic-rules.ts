/** The settings by which a broker refuses a record. It refuses the whole batch then, so an import checks them before it writes. */
import type { Admin } from '@millrace/client';
import type { ImportedRecord } from './record-lines.js';

const BATCH_HEADER_BYTES = 61;

/** Returns a check that throws a RangeError. If the console may not read the settings, only the broker checks them. */
export async function topicRules(admin: Admin, topic: string, nowMs: number): Promise<(record: ImportedRecord) => void> {
  const [described] = await admin.describeConfigs([{ type: 'topic', name: topic }]);
  const setting = (name: string): string | null => described?.configs.find((config) => config.name === name)?.value ?? null;
  const limit = (name: string): number => Number(setting(name) ?? Infinity);
  const isCompacted = setting('cleanup.policy')?.includes('compact') === true;
  const hasOwnTimes = setting('message.timestamp.type') === 'LogAppendTime';
  const maxBytes = limit('max.message.bytes');
  const earliestMs = nowMs - limit('message.timestamp.before.max.ms');
  const latestMs = nowMs + limit('message.timestamp.after.max.ms');
  return (record) => {
    if (isCompacted && record.key === null) throw new RangeError(`the record has no key, and ${topic} is compacted`);
    const bytes = batchBytes(record);
    if (bytes > maxBytes) throw new RangeError(`the record has ${bytes} bytes, and max.message.bytes of ${topic} is ${maxBytes}`);
    const { timestamp = nowMs } = record;
    if (hasOwnTimes || (timestamp >= earliestMs && timestamp <= latestMs)) return;
    const name = `message.timestamp.${timestamp < earliestMs ? 'before' : 'after'}.max.ms`;
    throw new RangeError(`the timestamp ${timestamp} is beyond ${name} of ${topic}. Raise that setting, or do not keep the timestamps`);
  };
}

/** The size of a batch that has only this record. */
function batchBytes({ key, value, headers }: ImportedRecord): number {
  const varintBytes = (number: number): number => Math.ceil((33 - Math.clz32(number)) / 7);
  const withLength = (length: number = 0): number => varintBytes(length) + length;
  // The attributes and the two deltas have one byte each.
  let bytes = 3 + withLength(key?.length) + withLength(value?.length) + varintBytes(headers.length);
  for (const header of headers) bytes += withLength(Buffer.byteLength(header.key)) + withLength(header.value?.length);
  return BATCH_HEADER_BYTES + withLength(bytes);
}
